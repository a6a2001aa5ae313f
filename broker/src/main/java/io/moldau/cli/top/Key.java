package io.moldau.cli.top;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A key press. A letter is named by itself.
public record Key(String name) {
    public static final Key QUIT = new Key("q");

    static final Key UP = new Key("up");
    static final Key DOWN = new Key("down");
    static final Key PAGE_UP = new Key("page up");
    static final Key PAGE_DOWN = new Key("page down");
    static final Key ENTER = new Key("enter");
    static final Key BACK = new Key("back");

    private static final char ESCAPE = '\u001b';

    /// The escape sequences of special keys, without the leading escape character.
    private static final Map<String, Key> SEQUENCES =
            Map.of(
                    "[A", UP, "OA", UP, "[B", DOWN, "OB", DOWN, "[5~", PAGE_UP, "[6~", PAGE_DOWN,
                    "[D", BACK, "OD", BACK, "[C", ENTER, "OC", ENTER);

    static Key of(char letter) {
        return switch (letter) {
            case '\r', '\n' -> ENTER;
            case '\u007f', '\b' -> BACK;
            case 'k' -> UP;
            case 'j' -> DOWN;
            case ' ' -> PAGE_DOWN;
            default -> new Key(String.valueOf(letter));
        };
    }

    /// @param typed the bytes of one read, which distinguishes the escape key from an escape
    ///     sequence
    public static List<Key> parse(byte[] typed, int length) {
        var text = new String(typed, 0, length, StandardCharsets.ISO_8859_1);
        var keys = new ArrayList<Key>();
        int at = 0;
        while (at < text.length()) {
            if (text.charAt(at) != ESCAPE) {
                keys.add(of(text.charAt(at++)));
                continue;
            }
            int end = endOfSequence(text, at + 1);
            var sequence = text.substring(at + 1, end);
            if (sequence.isEmpty()) {
                keys.add(BACK);
            } else if (SEQUENCES.containsKey(sequence)) {
                keys.add(SEQUENCES.get(sequence));
            }
            at = end;
        }
        return keys;
    }

    private static int endOfSequence(String text, int begin) {
        if (begin == text.length() || (text.charAt(begin) != '[' && text.charAt(begin) != 'O')) {
            return begin;
        }
        int end = begin + 1;
        while (end < text.length() && text.charAt(end) < '@') {
            end++;
        }
        return Math.min(text.length(), end + 1);
    }

    public boolean isQuit() {
        return equals(QUIT);
    }
}
