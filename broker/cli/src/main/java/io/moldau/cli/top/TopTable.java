package io.moldau.cli.top;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A table of `moldau top`. The first column names the row.
///
/// @param defaultSortColumn the index of the default sort column
record TopTable(
        String title,
        List<TopColumn> columns,
        int defaultSortColumn,
        List<List<@Nullable Object>> rows) {
    private static final Comparator<List<@Nullable Object>> BY_NAME =
            Comparator.comparing(row -> row.getFirst(), TopTable::compareNames);

    /// Builds a table with one row per item, column by column. Metrics are rounded for both the
    /// screen and JSON; missing and non-finite ones become null.
    static final class Builder<T> {
        private final List<TopColumn> columns = new ArrayList<>();
        private final List<Function<T, @Nullable Object>> cells = new ArrayList<>();
        private int sortColumn;

        Builder<T> column(
                String name, String title, ColumnUnit unit, Function<T, @Nullable Object> cell) {
            columns.add(new TopColumn(name, title, unit, columns.isEmpty()));
            cells.add(cell);
            return this;
        }

        Builder<T> integer(
                String name, String title, ColumnUnit unit, Function<T, @Nullable Double> metric) {
            return column(
                    name, title, unit, metric.andThen(v -> isKnown(v) ? Math.round(v) : null));
        }

        /// Keeps one decimal place, so that a low rate is not shown as zero.
        Builder<T> tenths(
                String name, String title, ColumnUnit unit, Function<T, @Nullable Double> metric) {
            return column(
                    name,
                    title,
                    unit,
                    metric.andThen(v -> isKnown(v) ? Math.round(v * 10) / 10.0 : null));
        }

        private static boolean isKnown(@Nullable Double value) {
            return value != null && Double.isFinite(value);
        }

        /// Makes the column that was added last the default sort column.
        Builder<T> sortsByDefault() {
            sortColumn = columns.size() - 1;
            return this;
        }

        /// Makes the column that was added last identify a row, together with the first one.
        Builder<T> identifiesRow() {
            var last = columns.removeLast();
            columns.add(new TopColumn(last.name(), last.title(), last.unit(), true));
            return this;
        }

        TopTable build(String title, Collection<T> items) {
            var rows = items.stream().map(item -> cells.stream().map(c -> c.apply(item)).toList());
            return new TopTable(title, columns, sortColumn, rows.toList());
        }
    }

    /// Returns what identifies a row across refreshes: its key, or the list of its keys.
    Object idOf(int row) {
        var keys =
                IntStream.range(0, columns.size())
                        .filter(column -> columns.get(column).isKey())
                        .mapToObj(rows.get(row)::get)
                        .toList();
        return keys.size() == 1 ? keys.getFirst() : keys;
    }

    /// Sorts text and node ids in ascending order and other numbers in descending order, unless
    /// `reversed` is set.
    TopTable sorted(int column, boolean reversed) {
        Comparator<List<@Nullable Object>> comparator =
                column == 0
                        ? BY_NAME
                        : Comparator.comparing(row -> row.get(column), TopTable::compare);
        var sorted = new ArrayList<>(rows);
        sorted.sort((reversed ? comparator.reversed() : comparator).thenComparing(BY_NAME));
        return new TopTable(title, columns, this.defaultSortColumn, sorted);
    }

    private static int compareNames(Object one, Object other) {
        return one instanceof Integer a && other instanceof Integer b
                ? a.compareTo(b)
                : one.toString().compareTo(other.toString());
    }

    private static int compare(@Nullable Object one, @Nullable Object other) {
        if (one == null || other == null) {
            return Boolean.compare(one == null, other == null);
        }
        return one instanceof Number a && other instanceof Number b
                ? Double.compare(b.doubleValue(), a.doubleValue())
                : one.toString().compareTo(other.toString());
    }

    /// Returns at most `count` rows, starting at `begin`.
    TopTable slice(int begin, int count) {
        int end = (int) Math.min(rows.size(), (long) begin + count);
        return new TopTable(
                title, columns, defaultSortColumn, rows.subList(Math.min(begin, end), end));
    }

    /// Returns one map per row, for JSON output.
    List<Map<String, @Nullable Object>> asObjects() {
        var objects = new ArrayList<Map<String, @Nullable Object>>();
        for (var row : rows) {
            var object = new LinkedHashMap<String, @Nullable Object>();
            for (int i = 0; i < columns.size(); i++) {
                object.put(columns.get(i).name(), row.get(i));
            }
            objects.add(object);
        }
        return objects;
    }
}
