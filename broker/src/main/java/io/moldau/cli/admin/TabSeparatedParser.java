package io.moldau.cli.admin;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses a tab-separated response of the admin endpoint: a header line and one line for each row.
final class TabSeparatedParser {
    private TabSeparatedParser() {}

    /// @param numericFields the names of the integer fields
    static List<Map<String, Object>> rows(List<String> lines, Collection<String> numericFields) {
        var header = lines.getFirst().split("\t", -1);
        var rows = new ArrayList<Map<String, Object>>();
        for (var line : lines.subList(1, lines.size())) {
            var fields = line.split("\t", -1);
            var row = new HashMap<String, Object>();
            for (int i = 0; i < header.length; i++) {
                row.put(header[i], value(fields[i], numericFields.contains(header[i])));
            }
            rows.add(row);
        }
        return rows;
    }

    private static @Nullable Object value(String field, boolean isNumber) {
        if (field.isEmpty()) {
            return null;
        }
        return isNumber ? (Object) Long.valueOf(field) : field;
    }
}
