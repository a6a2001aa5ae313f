package io.moldau.chaos.released;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The names that programs can see in one version. Each is qualified by the command, route or
/// metric that it belongs to.
final class InterfaceNames {
    enum Kind {
        COMMAND,
        FLAG,
        JSON_FIELD,
        ROUTE,
        COLUMN,
        METRIC,
        LABEL
    }

    private static final JsonFactory JSON = new JsonFactory();
    private static final Pattern ARRAY_INDEX = Pattern.compile("/\\d+(?=/)");
    private static final Pattern METRIC_NAME = Pattern.compile("^[\\w:]+");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*+\"");

    /// The undocumented columns that the changelog lists as removed. They have no position.
    private static final Set<String> REMOVED_COLUMNS =
            Set.of("/clients: tells", "/segments?topic=orders: why");

    private final Map<Kind, Set<String>> names = new EnumMap<>(Kind.class);

    Set<String> of(Kind kind) {
        return names.computeIfAbsent(kind, _ -> new TreeSet<>());
    }

    /// Adds the path of each field, without array indexes.
    ///
    /// @param json any number of JSON values
    /// @return false if there is no field
    boolean addJsonFields(String source, String json) throws IOException {
        boolean found = false;
        try (var parser = JSON.createParser(json)) {
            for (var token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.FIELD_NAME) {
                    var path = parser.getParsingContext().pathAsPointer().toString();
                    of(Kind.JSON_FIELD)
                            .add(source + ": " + ARRAY_INDEX.matcher(path).replaceAll("[]"));
                    found = true;
                }
            }
        }
        return found;
    }

    /// Adds each column with its position, because some clients select columns by position.
    void addColumns(String route, String tabSeparated) {
        var header = tabSeparated.lines().findFirst().orElseThrow().split("\t", -1);
        int position = 0;
        for (var column : header) {
            if (!REMOVED_COLUMNS.contains(route + ": " + column)) {
                of(Kind.COLUMN).add("%s: %s %s".formatted(route, position++, column));
            }
        }
    }

    /// @param scrape the Prometheus text format
    void addMetrics(String scrape) {
        for (var line : scrape.lines().toList()) {
            var name = METRIC_NAME.matcher(line);
            if (name.find()) {
                of(Kind.METRIC).add(name.group());
                LABEL.matcher(line)
                        .results()
                        .forEach(label -> of(Kind.LABEL).add(name.group() + ": " + label.group(1)));
            }
        }
    }
}
