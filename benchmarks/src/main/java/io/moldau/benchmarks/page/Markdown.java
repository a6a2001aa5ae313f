package io.moldau.benchmarks.page;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// Formats the numbers and tables of the pages.
@NullMarked
public final class Markdown {
    private Markdown() {}

    /// Returns a whole number from 100 up, and otherwise three significant digits.
    static String number(double value) {
        return number(value, 3);
    }

    /// Returns two significant digits, for ratios and shares.
    public static String rough(double value) {
        return number(value, 2);
    }

    /// Like [#rough], but also rounds large numbers.
    static String twoDigits(double value) {
        return rough(BigDecimal.valueOf(value).round(new MathContext(2)).doubleValue());
    }

    private static String number(double value, int digits) {
        return Math.abs(value) >= 100
                ? String.format(Locale.ROOT, "%,.0f", value)
                : BigDecimal.valueOf(value)
                        .round(new MathContext(digits))
                        .stripTrailingZeros()
                        .toPlainString();
    }

    /// @param rows the header and the other rows
    public static String table(List<List<String>> rows) {
        return row(rows.getFirst())
                + "|---".repeat(rows.getFirst().size())
                + "|\n"
                + rows.stream().skip(1).map(Markdown::row).collect(Collectors.joining());
    }

    private static String row(List<String> cells) {
        return cells.stream()
                .map(cell -> cell.isEmpty() ? " " : " " + cell + " ")
                .collect(Collectors.joining("|", "|", "|\n"));
    }
}
