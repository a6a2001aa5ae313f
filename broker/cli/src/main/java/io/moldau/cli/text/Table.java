package io.moldau.cli.text;

import io.moldau.broker.text.ControlCharacters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A table that renders as aligned text or as JSON objects with typed values.
///
/// Columns are named as in JSON (`currentOffset`); the text header is `CURRENT-OFFSET`. A missing
/// value is `-` in text and `null` in JSON. Numbers are right-aligned.
public final class Table {
    private final List<String> columns;
    private final List<List<Object>> rows = new ArrayList<>();

    public Table(String... columns) {
        this.columns = List.of(columns);
    }

    /// Begins a table with one row for each item.
    public static <T> Builder<T> of(List<T> items) {
        return new Builder<>(items);
    }

    /// Defines each column's name together with its value.
    public static final class Builder<T> {
        private final List<T> items;
        private final Map<String, Function<T, ?>> columns = new LinkedHashMap<>();

        private Builder(List<T> items) {
            this.items = items;
        }

        public Builder<T> column(String name, Function<T, ?> value) {
            columns.put(name, value);
            return this;
        }

        public List<Map<String, Object>> asObjects() {
            return build().asObjects();
        }

        public Table build() {
            var table = new Table(columns.keySet().toArray(String[]::new));
            for (var item : items) {
                table.row(columns.values().stream().map(value -> value.apply(item)).toArray());
            }
            return table;
        }
    }

    /// @param values one for each column; null if the value is unknown
    public Table row(@Nullable Object... values) {
        if (values.length != columns.size()) {
            throw new IllegalArgumentException(
                    "%s values for %s columns".formatted(values.length, columns.size()));
        }
        rows.add(Arrays.asList(values));
        return this;
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /// Returns one map per row, with the keys in column order.
    public List<Map<String, Object>> asObjects() {
        var objects = new ArrayList<Map<String, Object>>();
        for (var row : rows) {
            var object = new LinkedHashMap<String, Object>();
            for (int i = 0; i < columns.size(); i++) {
                object.put(columns.get(i), row.get(i));
            }
            objects.add(object);
        }
        return objects;
    }

    /// @param headerStyle applies a style to the header line
    public String asText(UnaryOperator<String> headerStyle) {
        var lines = new ArrayList<List<String>>();
        lines.add(columns.stream().map(Table::title).toList());
        rows.forEach(row -> lines.add(row.stream().map(Table::cell).toList()));
        var layout = ColumnLayout.fitting(lines, _ -> 0, this::isNumeric);
        var text = new StringBuilder();
        for (var cells : lines) {
            var line = layout.line(cells).stripTrailing();
            text.append(text.isEmpty() ? headerStyle.apply(line) : line).append('\n');
        }
        return text.toString();
    }

    private boolean isNumeric(int column) {
        return !rows.isEmpty()
                && rows.stream()
                        .allMatch(row ->
                                row.get(column) == null || row.get(column) instanceof Number);
    }

    /// Converts `currentOffset` to `CURRENT-OFFSET`.
    private static String title(String column) {
        return column.replaceAll("([a-z])([A-Z])", "$1-$2").toUpperCase(Locale.ROOT);
    }

    /// Replaces control characters, so that text from a broker or a client cannot break the row.
    private static String cell(Object value) {
        return switch (value) {
            case null -> "-";
            case List<?> list -> String.join(",", list.stream().map(Object::toString).toList());
            default -> value.toString().isEmpty() ? "-" : printable(value.toString());
        };
    }

    /// Returns the text with each control character replaced.
    public static String printable(String text) {
        return ControlCharacters.replace(text);
    }
}
