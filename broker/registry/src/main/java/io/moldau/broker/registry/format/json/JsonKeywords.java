package io.moldau.broker.registry.format.json;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.format.InvalidSchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The keywords of JSON Schema, by the form of their values.
@NullMarked
final class JsonKeywords {
    static final Set<String> TYPES =
            Set.of("null", "boolean", "integer", "number", "string", "array", "object");

    static final Set<String> SINCE_2019 =
            Set.of(
                    "dependentRequired",
                    "dependentSchemas",
                    "maxContains",
                    "minContains",
                    "prefixItems",
                    "unevaluatedItems",
                    "unevaluatedProperties");

    /// The value is a schema, or a list of schemas.
    private static final Set<String> SCHEMAS =
            Set.of(
                    "additionalItems",
                    "additionalProperties",
                    "allOf",
                    "anyOf",
                    "contains",
                    "else",
                    "if",
                    "items",
                    "not",
                    "oneOf",
                    "prefixItems",
                    "propertyNames",
                    "then",
                    "unevaluatedItems",
                    "unevaluatedProperties");

    /// The value is an object whose members are schemas.
    private static final Set<String> NAMED_SCHEMAS =
            Set.of(
                    "$defs",
                    "definitions",
                    "dependencies",
                    "dependentSchemas",
                    "patternProperties",
                    "properties");

    private JsonKeywords() {}

    /// Returns the schemas directly inside a schema.
    ///
    /// @throws InvalidSchemaException if a keyword has a value of the wrong form
    static List<JsonNode> subschemas(JsonNode schema) {
        if (!schema.isObject() && !schema.isBoolean()) {
            throw new InvalidSchemaException(
                    "%s is not a JSON Schema, which is an object, true or false."
                            .formatted(quote(schema)));
        }
        var subschemas = new ArrayList<JsonNode>();
        for (var member : schema.properties()) {
            var keyword = member.getKey();
            var value = member.getValue();
            if (!hasValidForm(keyword, value)) {
                throw new InvalidSchemaException(
                        "%s is not a valid value of the keyword %s."
                                .formatted(quote(value), keyword));
            }
            if (NAMED_SCHEMAS.contains(keyword) || (SCHEMAS.contains(keyword) && value.isArray())) {
                value.valueStream()
                        .filter(each -> !(each.isArray() && keyword.equals("dependencies")))
                        .forEach(subschemas::add);
            } else if (SCHEMAS.contains(keyword)) {
                subschemas.add(value);
            }
        }
        return subschemas;
    }

    private static boolean hasValidForm(String keyword, JsonNode value) {
        return switch (keyword) {
            case "type" ->
                    (value.isArray() ? value.valueStream() : Stream.of(value))
                            .allMatch(type -> type.isTextual() && TYPES.contains(type.asText()));
            case "required" -> value.isArray() && value.valueStream().allMatch(JsonNode::isTextual);
            case "allOf", "anyOf", "oneOf", "prefixItems", "enum" -> value.isArray();
            case "$ref", "$dynamicRef", "$recursiveRef", "pattern" -> value.isTextual();
            case "minimum",
                    "maximum",
                    "minLength",
                    "maxLength",
                    "minItems",
                    "maxItems",
                    "minProperties",
                    "maxProperties",
                    "minContains",
                    "maxContains" ->
                    value.isNumber();
            case "multipleOf" -> value.isNumber() && value.decimalValue().signum() > 0;
            case "exclusiveMinimum", "exclusiveMaximum" -> value.isNumber() || value.isBoolean();
            case "uniqueItems" -> value.isBoolean();
            case "dependentRequired" -> value.isObject();
            case "items" -> true;
            default ->
                    NAMED_SCHEMAS.contains(keyword)
                            ? value.isObject()
                            : !(SCHEMAS.contains(keyword) && value.isArray());
        };
    }
}
