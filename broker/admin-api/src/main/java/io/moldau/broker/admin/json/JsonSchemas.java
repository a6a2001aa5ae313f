package io.moldau.broker.admin.json;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Builds the JSON schemas of an OpenAPI 3.1 document. Records become named components.
public final class JsonSchemas {
    private final Map<String, Object> components = new TreeMap<>();

    /// Returns the schema of a type, and adds the records that it refers to to [#components()].
    public Map<String, Object> of(JsonType type) {
        return switch (type) {
            case JsonType.Scalar scalar ->
                    switch (scalar) {
                        case STRING -> Map.of("type", "string");
                        case BOOLEAN -> Map.of("type", "boolean");
                        case INT -> sorted("type", "integer", "format", "int32");
                        case LONG -> sorted("type", "integer", "format", "int64");
                        case EXACT_LONG -> sorted("type", "string", "format", "int64");
                        case DOUBLE -> Map.of("type", "number");
                    };
            case JsonType.Enumeration(var constants) ->
                    sorted("type", "string", "enum", constants.keySet());
            case JsonType.Sequence(var element) -> sorted("type", "array", "items", of(element));
            case JsonType.Dictionary(var value) ->
                    sorted("type", "object", "additionalProperties", of(value));
            case JsonType.Struct struct -> {
                if (!components.containsKey(struct.name())) {
                    components.put(
                            struct.name(), object(struct.fields(), field -> !field.isNullable()));
                }
                yield Map.of("$ref", "#/components/schemas/" + struct.name());
            }
        };
    }

    /// Returns the schema of an object with the given fields.
    public Map<String, Object> object(
            List<JsonType.Field> fields, Predicate<JsonType.Field> isRequired) {
        var properties = new LinkedHashMap<String, Object>();
        for (var field : fields) {
            var schema = of(field.type());
            properties.put(
                    field.name(),
                    field.isNullable()
                            ? Map.of("anyOf", List.of(schema, Map.of("type", "null")))
                            : schema);
        }
        var schema = sorted("type", "object", "properties", properties);
        schema.put(
                "required", fields.stream().filter(isRequired).map(JsonType.Field::name).toList());
        return schema;
    }

    public Map<String, Object> components() {
        return components;
    }

    /// The order of `Map.of` differs between processes.
    private static Map<String, Object> sorted(
            String key, Object value, String otherKey, Object otherValue) {
        return new TreeMap<>(Map.of(key, value, otherKey, otherValue));
    }
}
