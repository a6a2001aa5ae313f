package io.moldau.cli.top;

import io.moldau.cli.top.ScreenLine.Style;
import java.util.ArrayList;
import java.util.List;

/// Renders a table as a header line and one line for each row.
final class TopTableRenderer {
    private static final String GAP = "  ";
    private static final String ELLIPSIS = "…";

    /// A cell is limited to half of the width, so that a long name does not push the numbers off
    /// the screen.
    private static final int NAME_WIDTH_DIVISOR = 2;

    private final TopTable table;
    private final int width;
    private final int nameMax;
    private final int[] widths;

    private TopTableRenderer(TopTable table, int width) {
        this.table = table;
        this.width = width;
        this.nameMax = Math.max(1, width / NAME_WIDTH_DIVISOR);
        this.widths = new int[table.columns().size()];
    }

    /// @param table the visible rows
    /// @param width the terminal width; columns that do not fit are omitted
    static List<ScreenLine> lines(TopTable table, int width) {
        return new TopTableRenderer(table, width).lines();
    }

    private List<ScreenLine> lines() {
        var header = new ArrayList<String>();
        for (int i = 0; i < widths.length; i++) {
            var column = table.columns().get(i);
            header.add(column.title());
            widths[i] = Math.max(column.unit().widthMin(), column.title().length());
        }
        var rows = table.rows().stream().map(this::cells).toList();
        rows.forEach(this::widen);
        int columns = fittingColumns();
        var lines = new ArrayList<ScreenLine>();
        lines.add(new ScreenLine(line(header, columns), Style.HEADER));
        rows.forEach(row -> lines.add(new ScreenLine(line(row, columns), Style.PLAIN)));
        return lines;
    }

    private List<String> cells(List<?> row) {
        var cells = new ArrayList<String>();
        for (int i = 0; i < widths.length; i++) {
            cells.add(truncate(table.columns().get(i).unit().text(row.get(i))));
        }
        return cells;
    }

    private String truncate(String text) {
        return length(text) <= nameMax
                ? text
                : text.substring(0, text.offsetByCodePoints(0, nameMax - 1)) + ELLIPSIS;
    }

    private void widen(List<String> cells) {
        for (int i = 0; i < widths.length; i++) {
            widths[i] = Math.max(widths[i], length(cells.get(i)));
        }
    }

    private int fittingColumns() {
        long end = widths[0];
        int columns = 1;
        while (columns < widths.length && end + GAP.length() + widths[columns] <= width) {
            end += GAP.length() + widths[columns++];
        }
        return columns;
    }

    private String line(List<String> cells, int columns) {
        var line = new StringBuilder();
        for (int i = 0; i < columns; i++) {
            var padding = " ".repeat(widths[i] - length(cells.get(i)));
            boolean isText = table.columns().get(i).unit() == ColumnUnit.TEXT;
            line.append(i == 0 ? "" : GAP);
            line.append(isText ? cells.get(i) + padding : padding + cells.get(i));
        }
        return line.toString().stripTrailing();
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }
}
