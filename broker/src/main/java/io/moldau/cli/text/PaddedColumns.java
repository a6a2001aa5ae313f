package io.moldau.cli.text;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/// A table in the layout of Kafka's tools: left-aligned columns, separated by one space.
///
/// @param <T> a row
public final class PaddedColumns<T> {
    private record Column<T>(String title, int width, Function<T, ?> value) {
        String pad(String text) {
            return text + " ".repeat(Math.max(0, width - text.length()));
        }

        String cell(T row) {
            return pad(String.valueOf(value.apply(row)));
        }
    }

    private final List<T> rows;
    private final List<Column<T>> columns = new ArrayList<>();

    public PaddedColumns(List<T> rows) {
        this.rows = rows;
    }

    /// Adds a column of a fixed width. A longer value shifts the rest of its row.
    public PaddedColumns<T> fixed(String title, int width, Function<T, ?> value) {
        columns.add(new Column<>(title, width, value));
        return this;
    }

    /// Adds a column that is as wide as its longest value.
    public PaddedColumns<T> fitted(String title, int widthMin, Function<T, String> value) {
        ToIntFunction<T> length = row -> value.apply(row).length();
        return fixed(
                title, Math.max(widthMin, rows.stream().mapToInt(length).max().orElse(0)), value);
    }

    public void printTo(TextOutput out) {
        out.println(line(column -> column.pad(column.title())));
        rows.forEach(row -> out.println(line(column -> column.cell(row))));
    }

    private String line(Function<Column<T>, String> cell) {
        return columns.stream().map(cell).collect(Collectors.joining(" "));
    }
}
