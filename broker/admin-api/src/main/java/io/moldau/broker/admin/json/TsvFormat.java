package io.moldau.broker.admin.json;

import io.moldau.broker.text.ControlCharacters;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts records of the admin API to and from tab-separated values with a header line.
///
/// A column shows the field of the same name, which may belong to a nested record. A list of
/// records has a line for each element, a list of strings is separated by spaces, and null is an
/// empty field. Each of the [ControlCharacters] is replaced, so that a name chosen by a client
/// cannot add a field or a line.
public final class TsvFormat<T> {
    private static final String NODE = "node";

    private final Class<T> recordClass;
    private final JsonType.Struct type;
    private final List<Column> columns;

    /// @param spellings the values that the column spells differently from JSON
    private record Column(String name, String field, Map<String, String> spellings) {
        String textOf(String value) {
            return ControlCharacters.replace(spellings.getOrDefault(value, value));
        }
    }

    /// @param header the columns, separated by spaces; `column=field` if the names differ
    /// @param spellings by column, the text of each value that differs from JSON
    public TsvFormat(
            Class<T> recordClass, String header, Map<String, Map<String, String>> spellings) {
        this.recordClass = recordClass;
        this.type = JsonType.of(recordClass);
        this.columns =
                Stream.of(header.split(" "))
                        .map(column -> column.split("=", 2))
                        .map(names ->
                                new Column(
                                        names[0],
                                        names[names.length - 1],
                                        spellings.getOrDefault(names[0], Map.of())))
                        .toList();
    }

    /// @param nodeId the value of the column `node` if the record has no such field
    public String write(int nodeId, List<T> records) {
        var page = new StringBuilder(line(Column::name));
        for (var item : records) {
            for (var row : flatten(type, item, Map.of(NODE, Integer.toString(nodeId)))) {
                page.append(line(column -> column.textOf(row.get(column.field()))));
            }
        }
        return page.toString();
    }

    private String line(Function<Column, String> text) {
        return columns.stream().map(text).collect(Collectors.joining("\t", "", "\n"));
    }

    /// A record may have one field that contains other records.
    private static List<Map<String, String>> flatten(
            JsonType.Struct struct, Object item, Map<String, String> outer) {
        var row = new HashMap<>(outer);
        ownFields(struct).forEach(field -> row.put(field.name(), format(field.get(item))));
        for (var field : struct.fields()) {
            var nested = nestedType(field);
            if (nested != null) {
                var value = field.get(item);
                List<?> elements = value instanceof List<?> list ? list : List.of(value);
                return elements.stream()
                        .flatMap(element -> flatten(nested, element, row).stream())
                        .toList();
            }
        }
        return List.of(row);
    }

    private static String format(@Nullable Object value) {
        return value instanceof List<?> list
                ? list.stream().map(Object::toString).collect(Collectors.joining(" "))
                : Objects.toString(value, "");
    }

    /// Parses a page without spellings. Unknown columns are ignored, and missing ones are empty.
    ///
    /// @throws InvalidJsonException if a value does not fit its field
    public List<T> read(List<String> lines) {
        var header = lines.isEmpty() ? List.<String>of() : List.of(lines.getFirst().split("\t"));
        var rows = lines.stream().skip(1).map(line -> parseRow(header, line.split("\t", -1)));
        var own = ownFields(type).map(JsonType.Field::name).toList();
        var rowsByRecord =
                rows.collect(
                        Collectors.groupingBy(
                                row -> own.stream().map(row::get).toList(),
                                LinkedHashMap::new,
                                Collectors.toList()));
        return rowsByRecord.values().stream()
                .map(same -> recordClass.cast(create(type, same)))
                .toList();
    }

    private Map<String, String> parseRow(List<String> header, String[] texts) {
        var row = new HashMap<String, String>();
        for (var column : columns) {
            int index = header.indexOf(column.name());
            if (index >= 0 && index < texts.length) {
                row.put(column.field(), texts[index]);
            }
        }
        return row;
    }

    private static Object create(JsonType.Struct struct, List<Map<String, String>> rows) {
        return struct.create(struct.fields().stream().map(field -> parse(field, rows)).toArray());
    }

    private static @Nullable Object parse(JsonType.Field field, List<Map<String, String>> rows) {
        var text = rows.getFirst().getOrDefault(field.name(), "");
        return switch (field.type()) {
            case JsonType.Struct nested -> create(nested, rows);
            case JsonType.Sequence(JsonType.Struct element) ->
                    rows.stream().map(row -> create(element, List.of(row))).toList();
            case JsonType _ when text.isEmpty() && !field.isRequired() -> null;
            case JsonType.Sequence _ -> List.of(text.split(" "));
            case JsonType.Enumeration constants ->
                    JsonReader.parse(field.name(), constants, text.toLowerCase(Locale.ROOT));
            case JsonType scalar -> JsonReader.parse(field.name(), scalar, text);
        };
    }

    private static Stream<JsonType.Field> ownFields(JsonType.Struct struct) {
        return struct.fields().stream().filter(field -> nestedType(field) == null);
    }

    private static JsonType.@Nullable Struct nestedType(JsonType.Field field) {
        var content =
                field.type() instanceof JsonType.Sequence(var element) ? element : field.type();
        return content instanceof JsonType.Struct nested ? nested : null;
    }
}
