package io.moldau.cli.top;

import io.moldau.cli.top.Line.Style;
import java.util.ArrayList;
import java.util.List;

/// Renders a table as a header line and one line for each row.
final class SheetText {
    private static final String GAP = "  ";
    private static final String CUT = "…";

    /// A cell is limited to half of the width, so that a long name does not push the numbers off
    /// the screen.
    private static final int NAME_SHARE = 2;

    private final Sheet sheet;
    private final int width;
    private final int nameMax;
    private final int[] widths;

    private SheetText(Sheet sheet, int width) {
        this.sheet = sheet;
        this.width = width;
        this.nameMax = Math.max(1, width / NAME_SHARE);
        this.widths = new int[sheet.columns().size()];
    }

    /// @param sheet the visible rows
    /// @param width the terminal width; columns that do not fit are omitted
    static List<Line> lines(Sheet sheet, int width) {
        return new SheetText(sheet, width).lines();
    }

    private List<Line> lines() {
        var head = new ArrayList<String>();
        for (int i = 0; i < widths.length; i++) {
            var column = sheet.columns().get(i);
            head.add(column.title());
            widths[i] = Math.max(column.unit().widthMin(), column.title().length());
        }
        var rows = sheet.rows().stream().map(this::cells).toList();
        rows.forEach(this::widen);
        int columns = fitting();
        var lines = new ArrayList<Line>();
        lines.add(new Line(line(head, columns), Style.HEAD));
        rows.forEach(row -> lines.add(new Line(line(row, columns), Style.PLAIN)));
        return lines;
    }

    private List<String> cells(List<?> row) {
        var cells = new ArrayList<String>();
        for (int i = 0; i < widths.length; i++) {
            cells.add(shortened(sheet.columns().get(i).unit().text(row.get(i))));
        }
        return cells;
    }

    private String shortened(String text) {
        return length(text) <= nameMax
                ? text
                : text.substring(0, text.offsetByCodePoints(0, nameMax - 1)) + CUT;
    }

    private void widen(List<String> cells) {
        for (int i = 0; i < widths.length; i++) {
            widths[i] = Math.max(widths[i], length(cells.get(i)));
        }
    }

    private int fitting() {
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
            boolean isText = sheet.columns().get(i).unit() == Unit.TEXT;
            line.append(i == 0 ? "" : GAP);
            line.append(isText ? cells.get(i) + padding : padding + cells.get(i));
        }
        return line.toString().stripTrailing();
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }
}
