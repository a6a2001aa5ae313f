package io.moldau.broker.text;

/// The characters that a terminal interprets instead of displaying them.
public final class ControlCharacters {
    public static final char REPLACEMENT = '\ufffd';

    private ControlCharacters() {}

    /// Whether `c` is a C0 or C1 control, a line or paragraph separator, or a bidirectional
    /// embedding, override or isolate, which reorders the rest of the line.
    public static boolean contains(int c) {
        return Character.isISOControl(c)
                || (c >= 0x2028 && c <= 0x202e)
                || (c >= 0x2066 && c <= 0x2069);
    }

    /// Whether the text has one of them.
    public static boolean occursIn(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (contains(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    /// Replaces each of them. The length of the text does not change.
    public static String replace(String text) {
        char[] replaced = null;
        for (int i = 0; i < text.length(); i++) {
            if (contains(text.charAt(i))) {
                replaced = replaced == null ? text.toCharArray() : replaced;
                replaced[i] = REPLACEMENT;
            }
        }
        return replaced == null ? text : new String(replaced);
    }
}
