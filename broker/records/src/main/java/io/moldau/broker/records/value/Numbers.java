package io.moldau.broker.records.value;

import java.math.BigDecimal;
import java.util.regex.Pattern;

/// Parses numbers strictly: no separators, no type suffixes, and no silent rounding of an integer.
public final class Numbers {
    private static final Pattern DECIMAL =
            Pattern.compile(
                    "[+-]?([0-9]{1,400}(\\.[0-9]{0,400})?|\\.[0-9]{1,400})([eE][+-]?[0-9]{1,3})?");
    private static final Pattern NOT_FINITE = Pattern.compile("NaN|-?Infinity");

    /// Any integer of this many digits is a `long`.
    private static final int SHORT_CHARS_MAX = 18;

    /// Leaves room for all digits of a double.
    private static final int PLAIN_CHARS_MAX = 40;

    private Numbers() {}

    /// Whether the text has only digits after an optional minus sign, and surely is a `long`.
    public static boolean isShortInteger(String text) {
        return text.length() <= SHORT_CHARS_MAX
                && !text.isEmpty()
                && endOfDigits(text, text.charAt(0) == '-' ? 1 : 0) == text.length();
    }

    /// Whether the text has the form -123 or -123.45.
    static boolean isPlain(String text) {
        if (text.isEmpty() || text.length() > PLAIN_CHARS_MAX) {
            return false;
        }
        int end = endOfDigits(text, text.charAt(0) == '-' ? 1 : 0);
        return end == text.length()
                || (end > 0
                        && text.charAt(end) == '.'
                        && endOfDigits(text, end + 1) == text.length());
    }

    /// Returns -1 if there is no digit at `start`.
    private static int endOfDigits(String text, int start) {
        int end = start;
        while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
            end++;
        }
        return end == start ? -1 : end;
    }

    /// Whether a number is a signed integer of `bits` bits.
    public static boolean fits(long number, int bits) {
        return number >> (bits - 1) == number >> (Long.SIZE - 1);
    }

    public static BigDecimal parseDecimal(String text) {
        if (!isPlain(text) && !DECIMAL.matcher(text.strip()).matches()) {
            throw new CodecException(
                    "%s is not a number; write it like -1234.5, without separators."
                            .formatted(CodecException.quote(text)));
        }
        return new BigDecimal(text.strip());
    }

    /// Parses a signed integer of `bits` bits.
    public static long parseInteger(String text, int bits) {
        if (isShortInteger(text)) {
            long number = Long.parseLong(text);
            if (fits(number, bits)) {
                return number;
            }
        }
        var number = parseDecimal(text);
        if (hasFraction(text) || number.toBigInteger().bitLength() >= bits) {
            throw new CodecException(
                    "%s is not an integer of %s bits.".formatted(CodecException.quote(text), bits));
        }
        return number.longValue();
    }

    /// Parses an unsigned integer of `bits` bits, and returns these bits.
    public static long parseUnsigned(String text, int bits) {
        var number = parseDecimal(text);
        if (number.signum() < 0 || hasFraction(text) || number.toBigInteger().bitLength() > bits) {
            throw new CodecException(
                    "%s is not an integer of %s bits without a sign."
                            .formatted(CodecException.quote(text), bits));
        }
        return number.longValue();
    }

    /// 1.000 may mean a thousand, and a spreadsheet shortens long integers to 1.23457E+17.
    private static boolean hasFraction(String text) {
        return text.chars().anyMatch(c -> c == '.' || c == 'e' || c == 'E');
    }

    /// @param value a number, a [NonFinite], or a text
    public static double toDouble(Object value) {
        if (value instanceof NonFinite(var number)) {
            return number.doubleValue();
        }
        var text = Cells.number(value);
        return isNotFinite(text)
                ? Double.parseDouble(text)
                : inRange(Double.parseDouble(text), text);
    }

    public static float toFloat(Object value) {
        if (value instanceof NonFinite(var number)) {
            return number.floatValue();
        }
        var text = Cells.number(value);
        return isNotFinite(text)
                ? Float.parseFloat(text)
                : (float) inRange(Float.parseFloat(text), text);
    }

    /// Rejects text that is neither such a name nor a decimal number.
    private static boolean isNotFinite(String text) {
        if (isPlain(text)) {
            return false;
        }
        if (NOT_FINITE.matcher(text.strip()).matches()) {
            return true;
        }
        var _ = parseDecimal(text);
        return false;
    }

    private static double inRange(double number, String text) {
        if (Double.isInfinite(number) || (number == 0 && parseDecimal(text).signum() != 0)) {
            throw new CodecException(
                    "%s is too large or too small for its type."
                            .formatted(CodecException.quote(text)));
        }
        return number;
    }
}
