package io.moldau.cli.text;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/// Aligns the cells of a table. Widths are in code points.
///
/// @param gap separates the columns
public record ColumnLayout(String gap, List<Column> columns) {
    /// A cell that is longer than `width` shifts the rest of its line.
    public record Column(int width, boolean alignsRight) {}

    /// Returns a layout in which each column is as wide as its longest cell.
    ///
    /// @param lines the header and the rows
    public static ColumnLayout fitting(
            List<List<String>> lines, IntUnaryOperator widthMin, IntPredicate alignsRight) {
        var columns = new ArrayList<Column>();
        for (int i = 0; i < lines.getFirst().size(); i++) {
            int width = widthMin.applyAsInt(i);
            for (var line : lines) {
                width = Math.max(width, widthOf(line.get(i)));
            }
            columns.add(new Column(width, alignsRight.test(i)));
        }
        return new ColumnLayout("  ", columns);
    }

    /// Omits the columns that end beyond `width`, except for the first.
    public ColumnLayout within(int width) {
        long end = columns.getFirst().width();
        int count = 1;
        while (count < columns.size() && end + gap.length() + columns.get(count).width() <= width) {
            end += gap.length() + columns.get(count++).width();
        }
        return new ColumnLayout(gap, columns.subList(0, count));
    }

    /// The last cell is padded too.
    public String line(List<String> cells) {
        var line = new StringJoiner(gap);
        for (int i = 0; i < columns.size(); i++) {
            var cell = cells.get(i);
            var padding = " ".repeat(Math.max(0, columns.get(i).width() - widthOf(cell)));
            line.add(columns.get(i).alignsRight() ? padding + cell : cell + padding);
        }
        return line.toString();
    }

    public static int widthOf(String cell) {
        return cell.codePointCount(0, cell.length());
    }
}
