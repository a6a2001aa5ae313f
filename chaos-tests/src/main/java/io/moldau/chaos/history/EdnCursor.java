package io.moldau.chaos.history;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A position in a line of EDN. Methods that look for the next token first skip whitespace and
/// commas.
final class EdnCursor {
    static final char END = '\0';

    private final String text;
    private int position;

    EdnCursor(String text) {
        this.text = text;
    }

    /// Returns the next character, or [#END] at the end of the line.
    char peek() {
        while (position < text.length() && isWhitespace(text.charAt(position))) {
            position++;
        }
        return position < text.length() ? text.charAt(position) : END;
    }

    /// Consumes `c` if it is the next character.
    boolean tryConsume(char c) {
        if (peek() != c) {
            return false;
        }
        position++;
        return true;
    }

    void expect(char c) {
        if (!tryConsume(c)) {
            throw syntaxError("'" + c + "'");
        }
    }

    /// Reads elements up to and including the character `close`.
    <T> List<T> readUntil(char close, Supplier<T> element) {
        var elements = new ArrayList<T>();
        while (!tryConsume(close)) {
            elements.add(element.get());
        }
        return elements;
    }

    boolean atNumber() {
        char c = peek();
        if (c == '-' || c == '+') {
            return position + 1 < text.length() && isDigit(text.charAt(position + 1));
        }
        return isDigit(c);
    }

    /// Reads an integer. Clojure's `N` suffix for big integers is ignored.
    long integer() {
        if (!atNumber()) {
            throw syntaxError("an integer");
        }
        boolean negative = text.charAt(position) == '-';
        if (negative || text.charAt(position) == '+') {
            position++;
        }
        long negated = 0; // Accumulated as a negative number, so that Long.MIN_VALUE fits.
        int start = position;
        while (position < text.length() && isDigit(text.charAt(position))) {
            negated = negated * 10 - (text.charAt(position++) - '0');
            if (negated > 0 || position - start > 19) {
                throw syntaxError("a 64-bit integer");
            }
        }
        if (position < text.length() && text.charAt(position) == 'N') {
            position++;
        }
        return negative ? negated : -negated;
    }

    /// Reads a `Long`, or a `Double` if the number is not an integer.
    Object number() {
        int start = position;
        int end = position;
        while (end < text.length() && !isDelimiter(text.charAt(end))) {
            end++;
        }
        var digits = text.substring(start, end);
        if (digits.chars().anyMatch(c -> c == '.' || c == 'e' || c == 'E' || c == '/')) {
            position = end;
            return ratio(digits);
        }
        return integer();
    }

    private double ratio(String digits) {
        try {
            int slash = digits.indexOf('/');
            return slash < 0
                    ? Double.parseDouble(digits.replace("M", ""))
                    : Double.parseDouble(digits.substring(0, slash))
                            / Double.parseDouble(digits.substring(slash + 1));
        } catch (NumberFormatException e) {
            throw syntaxError("a number", e);
        }
    }

    /// Reads a keyword and returns its name without the colon.
    String keyword() {
        expect(':');
        return symbol();
    }

    String symbol() {
        int start = position;
        while (position < text.length() && !isDelimiter(text.charAt(position))) {
            position++;
        }
        if (position == start) {
            throw syntaxError("a name");
        }
        return text.substring(start, position);
    }

    String string() {
        expect('"');
        var out = new StringBuilder();
        while (position < text.length()) {
            char c = text.charAt(position++);
            if (c == '"') {
                return out.toString();
            }
            out.append(c == '\\' ? escaped() : c);
        }
        throw syntaxError("the end of a string");
    }

    private char escaped() {
        if (position == text.length()) {
            throw syntaxError("an escaped character");
        }
        char c = text.charAt(position++);
        return switch (c) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            default -> c;
        };
    }

    IllegalArgumentException syntaxError(String expected) {
        return syntaxError(expected, null);
    }

    private IllegalArgumentException syntaxError(String expected, @Nullable Throwable cause) {
        var near =
                text.substring(
                        Math.min(position, text.length()), Math.min(position + 20, text.length()));
        return new IllegalArgumentException(
                "column %s: expected %s, found %s"
                        .formatted(
                                position + 1,
                                expected,
                                near.isEmpty() ? "the end of the line" : "'" + near + "'"),
                cause);
    }

    private static boolean isWhitespace(char c) {
        return c == ' ' || c == ',' || c == '\t' || c == '\n' || c == '\r';
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isDelimiter(char c) {
        return isWhitespace(c) || "[](){}\"".indexOf(c) >= 0;
    }
}
