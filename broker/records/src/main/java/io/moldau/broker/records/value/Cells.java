package io.moldau.broker.records.value;

import static io.moldau.broker.records.value.CodecException.quote;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// Reads numbers and booleans as people and spreadsheets write them, if that leaves one meaning.
@NullMarked
public final class Cells {
    private static final int NUMBER_CHARS_MAX = 1_000;

    /// One separator before three digits may be a decimal mark, or may group thousands.
    private static final Pattern ONE_GROUP = Pattern.compile("[+-]?[1-9][0-9]{0,2}[.,][0-9]{3}");

    private static final Pattern GROUPED =
            Pattern.compile(
                    "([+-]?[1-9][0-9]{0,2}([.,' ])[0-9]{3}(?:\\2[0-9]{3})*+)(?:(?!\\2)[.,]([0-9]+))?");
    private static final Pattern DECIMAL_COMMA =
            Pattern.compile("[+-]?[0-9]+,[0-9]+([eE][+-]?[0-9]+)?");

    private Cells() {}

    /// Returns the text that [Numbers] parses. Other values than cells are unchanged.
    public static String number(Object value) {
        if (!(value instanceof UntypedText cell)
                || cell.text().length() > NUMBER_CHARS_MAX
                || hasOneMeaning(cell.text())) {
            return value.toString();
        }
        var text =
                cell.text()
                        .replaceAll("[\u00a0\u2009\u202f]", " ")
                        .replace('\u2212', '-')
                        .replace('\u2019', '\'')
                        .strip();
        if (ONE_GROUP.matcher(text).matches()) {
            if (text.contains(",") || cell.mayGroupWithPoints()) {
                throw new CodecException(
                        "%s is ambiguous, because its separator may group thousands. Write %s or %s0."
                                .formatted(
                                        quote(text),
                                        text.replaceAll("[.,]", ""),
                                        text.replace(',', '.')));
            }
            return text;
        }
        var grouped = GROUPED.matcher(text);
        if (grouped.matches()) {
            return grouped.group(1).replace(grouped.group(2), "")
                    + (grouped.group(3) == null ? "" : "." + grouped.group(3));
        }
        return DECIMAL_COMMA.matcher(text).matches() ? text.replace(',', '.') : text;
    }

    /// Whether the text is a plain number that has no point before three digits.
    private static boolean hasOneMeaning(String text) {
        return Numbers.isPlain(text)
                && (text.length() < 5 || text.charAt(text.length() - 4) != '.');
    }

    /// Like [#number], for a type that keeps every digit up to a scale.
    public static String exactNumber(Object value, int scale) {
        var text = number(value);
        if (!(value instanceof UntypedText)
                || Numbers.isPlain(text)
                || !text.matches("[+-]?[0-9](\\.[0-9]+)?[eE]\\+?[0-9]+")) {
            return text;
        }
        var number = Numbers.parseDecimal(text);
        if (number.scale() < scale) {
            throw new CodecException(
                    "%s is not an integer or a decimal with all its digits: a spreadsheet may have shortened it. Write it without an exponent."
                            .formatted(quote(text)));
        }
        return number.stripTrailingZeros().toPlainString();
    }

    /// Like [#exactNumber], but without a fraction of zeros, which a column of decimals adds.
    public static String integer(Object value) {
        var text = exactNumber(value, 0);
        return value instanceof UntypedText
                        && !Numbers.isShortInteger(text)
                        && !ONE_GROUP.matcher(text).matches()
                // A longer number has lost digits if it has been a double.
                ? text.replaceFirst("^([+-]?[0-9]{1,15})\\.0+$", "$1")
                : text;
    }

    public static boolean parseBoolean(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "1" -> true;
            case "false", "no", "0" -> false;
            default -> throw new CodecException("%s is not true or false.".formatted(quote(text)));
        };
    }

    /// Returns the object or array in a cell, or else the value itself.
    public static Object structure(Object value) {
        var parsed =
                value instanceof UntypedText cell && JsonValues.startsWithAny(cell.text(), "{[")
                        ? JsonValues.parse(cell.text())
                        : null;
        return parsed == null ? value : parsed;
    }
}
