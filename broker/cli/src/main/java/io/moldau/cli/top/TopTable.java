package io.moldau.cli.top;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A table of `moldau top`. The first column identifies the row.
///
/// @param defaultSortColumn the index of the default sort column
record TopTable(
        String title,
        List<TopColumn> columns,
        int defaultSortColumn,
        List<List<@Nullable Object>> rows) {
    private static final Comparator<List<@Nullable Object>> BY_NAME =
            Comparator.comparing(row -> row.getFirst(), TopTable::compareNames);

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
