package io.moldau.cli.top;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A key press. A letter is named by itself.
public record KeyPress(String name) {
    public static final KeyPress QUIT = new KeyPress("q");

    static final KeyPress UP = new KeyPress("up");
    static final KeyPress DOWN = new KeyPress("down");
    static final KeyPress PAGE_UP = new KeyPress("page up");
    static final KeyPress PAGE_DOWN = new KeyPress("page down");
    static final KeyPress ENTER = new KeyPress("enter");
    static final KeyPress BACK = new KeyPress("back");

    private static final char ESCAPE = '\u001b';

    /// The escape sequences of special keys, without the leading escape character.
    private static final Map<String, KeyPress> SEQUENCES =
            Map.of(
                    "[A", UP, "OA", UP, "[B", DOWN, "OB", DOWN, "[5~", PAGE_UP, "[6~", PAGE_DOWN,
                    "[D", BACK, "OD", BACK, "[C", ENTER, "OC", ENTER);

    static KeyPress of(char letter) {
        return switch (letter) {
            case '\r', '\n' -> ENTER;
            case '\u007f', '\b' -> BACK;
            case 'k' -> UP;
            case 'j' -> DOWN;
            case ' ' -> PAGE_DOWN;
            default -> new KeyPress(String.valueOf(letter));
        };
    }

    /// @param input the bytes of one read, which distinguishes the escape key from an escape
    ///   sequence
    public static List<KeyPress> parse(byte[] input, int length) {
        var text = new String(input, 0, length, StandardCharsets.ISO_8859_1);
        var keys = new ArrayList<KeyPress>();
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
