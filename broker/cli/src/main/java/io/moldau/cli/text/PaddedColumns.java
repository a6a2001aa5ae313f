package io.moldau.cli.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/// A table in the layout of Kafka's tools: left-aligned columns, separated by one space.
///
/// @param <T> a row
public final class PaddedColumns<T> {

    private final List<T> rows;
    private final List<String> titles = new ArrayList<>();
    private final List<Function<T, ?>> values = new ArrayList<>();
    private final List<ColumnLayout.Column> columns = new ArrayList<>();

    public PaddedColumns(List<T> rows) {
        this.rows = rows;
    }

    /// Adds a column of a fixed width. A longer value shifts the rest of its row.
    public PaddedColumns<T> fixed(String title, int width, Function<T, ?> value) {
        titles.add(title);
        values.add(value);
        columns.add(new ColumnLayout.Column(width, false));
        return this;
    }

    /// Adds a column that is as wide as its longest value.
    public PaddedColumns<T> fitted(String title, int widthMin, Function<T, String> value) {
        ToIntFunction<T> length = row -> ColumnLayout.widthOf(value.apply(row));
        return fixed(
                title, Math.max(widthMin, rows.stream().mapToInt(length).max().orElse(0)), value);
    }

    public void printTo(TextOutput out) {
        var layout = new ColumnLayout(" ", columns);
        out.println(layout.line(titles));
        for (var row : rows) {
            var cells = values.stream().map(value -> Objects.toString(value.apply(row)));
            out.println(layout.line(cells.toList()));
        }
    }
}
