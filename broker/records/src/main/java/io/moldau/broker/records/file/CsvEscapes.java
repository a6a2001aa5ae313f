package io.moldau.broker.records.file;

import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.text.ControlCharacters;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// The encoding `escaped` of a CSV cell, which is reversible and inert in a spreadsheet.
///
/// A backslash escapes control characters, itself and the apostrophe. An apostrophe without one
/// precedes what would start a formula, and is not part of the text.
final class CsvEscapes {
    /// A character that starts a formula, also in full width.
    private static final String FORMULA_START =
            "(?=[\\s\\p{Z}\"]*+[=+\\-@\uff1d\uff0b\uff0d\uff20])";

    /// A spreadsheet whose list separator is `;` ignores the quotes and starts a cell after each
    /// `;`.
    private static final Pattern FORMULA = Pattern.compile("(^|;)" + FORMULA_START);

    private static final Pattern SEMICOLON_BEFORE_FORMULA = Pattern.compile(";" + FORMULA_START);

    private CsvEscapes() {}

    static boolean isNeeded(String text) {
        if (ControlCharacters.occursIn(text)) {
            return true;
        }
        var formula = FORMULA.matcher(text);
        return text.indexOf(';') < 0 ? formula.lookingAt() : formula.find();
    }

    static String escape(String text) {
        var escaped = new StringBuilder();
        text.chars()
                .forEach(c ->
                        escaped.append(
                                switch (c) {
                                    case '\n' -> "\\n";
                                    case '\r' -> "\\r";
                                    case '\t' -> "\\t";
                                    case '\\', '\'' -> "\\" + (char) c;
                                    default ->
                                            ControlCharacters.contains(c)
                                                    ? "\\u" + HexFormat.of().toHexDigits((char) c)
                                                    : String.valueOf((char) c);
                                }));
        return withoutFormulas(escaped.toString());
    }

    static String withoutFormulas(String text) {
        var formula = FORMULA.matcher(text);
        return text.indexOf(';') < 0 && !formula.lookingAt() ? text : formula.replaceAll("$1'");
    }

    /// Keeps the JSON array or object valid and equal.
    static String jsonWithoutFormulas(String json) {
        return SEMICOLON_BEFORE_FORMULA.matcher(json).replaceAll("\\\\u003b");
    }

    static String unescape(String cell) {
        var text = new StringBuilder();
        try {
            for (int i = 0; i < cell.length(); i++) {
                char c = cell.charAt(i);
                if (c == '\\') {
                    char letter = cell.charAt(++i);
                    text.append(
                            switch (letter) {
                                case 'n' -> '\n';
                                case 'r' -> '\r';
                                case 't' -> '\t';
                                case '\\', '\'' -> letter;
                                case 'u' -> (char) HexFormat.fromHexDigits(cell, i + 1, i + 5);
                                default -> throw new IllegalArgumentException();
                            });
                    i += letter == 'u' ? 4 : 0;
                } else if (c != '\'') {
                    text.append(c);
                }
            }
        } catch (IndexOutOfBoundsException | IllegalArgumentException _) {
            throw new CodecException(
                    "%s has an invalid escape; write two backslashes for one."
                            .formatted(CodecException.quote(cell)));
        }
        return text.toString();
    }
}
