package io.moldau.broker.records.filter;

import java.nio.ByteBuffer;
import java.util.Arrays;

/// Finds a text in bytes, in linear time for any input (Knuth-Morris-Pratt). ASCII letters match in
/// any case.
final class TextMatcher {
    /// How the bytes are read.
    enum Mode {
        /// Every byte counts.
        EXACT,
        /// As JSON: white space outside strings is ignored.
        JSON,
        /// As JSON that starts within a string.
        JSON_IN_STRING
    }

    private final Mode haystackMode;
    private final int[] text;

    /// For each prefix of the text, the length of the longest shorter prefix that it ends with.
    private final int[] fallback;

    /// @param search not empty
    TextMatcher(byte[] search, Mode mode) {
        haystackMode = mode == Mode.EXACT ? Mode.EXACT : Mode.JSON;
        var symbols = new Symbols(mode);
        var all = new int[search.length];
        int count = 0;
        for (byte character : search) {
            all[count] = symbols.next(character);
            count += all[count] == Symbols.IGNORED ? 0 : 1;
        }
        text = Arrays.copyOf(all, count);
        fallback = new int[count];
        for (int i = 1; i < count; i++) {
            fallback[i] = advance(fallback[i - 1], text[i]);
        }
    }

    boolean isIn(ByteBuffer bytes) {
        var symbols = new Symbols(haystackMode);
        int matched = 0;
        for (int i = bytes.position(); i < bytes.limit() && matched < text.length; i++) {
            int symbol = symbols.next(bytes.get(i));
            if (symbol != Symbols.IGNORED) {
                matched = advance(matched, symbol);
            }
        }
        return matched == text.length;
    }

    /// Returns the length of the matched prefix after one more symbol.
    private int advance(int matched, int next) {
        int length = matched;
        while (length > 0 && text[length] != next) {
            length = fallback[length - 1];
        }
        return text[length] == next ? length + 1 : 0;
    }

    /// Maps bytes to the symbols that are compared. A byte within a JSON string differs from the
    /// same byte outside.
    private static final class Symbols {
        static final int IGNORED = -1;
        private static final int IN_STRING = 0x100;

        private final boolean isJson;
        private boolean inString;
        private boolean isEscaped;

        Symbols(Mode mode) {
            isJson = mode != Mode.EXACT;
            inString = mode == Mode.JSON_IN_STRING;
        }

        int next(byte character) {
            int symbol =
                    character >= 'A' && character <= 'Z' ? character + 'a' - 'A' : character & 0xff;
            if (!isJson) {
                return symbol;
            }
            if (!inString) {
                inString = symbol == '"';
                return symbol <= ' ' ? IGNORED : symbol;
            }
            inString = isEscaped || symbol != '"';
            isEscaped = !isEscaped && symbol == '\\';
            return symbol | IN_STRING;
        }
    }
}
