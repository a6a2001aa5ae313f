package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The keywords of JSON Schema that constrain a value, by the form of their own values.
@NullMarked
final class JsonKeywords {
    static final Set<String> TYPES =
            Set.of("null", "boolean", "integer", "number", "string", "array", "object");

    /// A dynamic reference is resolved like a plain one.
    static final List<String> REFERENCES = List.of("$ref", "$dynamicRef", "$recursiveRef");

    static final List<String> CHOICES = List.of("anyOf", "oneOf");

    /// The value is an object whose members are schemas. In `dependencies`, one can also be a list
    /// of names.
    static final Set<String> NAMED_SCHEMAS =
            Set.of("dependencies", "dependentSchemas", "patternProperties", "properties");

    /// The value is a schema, or a list of schemas.
    static final Set<String> SCHEMAS =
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

    private static final Set<String> LISTS = Set.of("allOf", "anyOf", "oneOf", "prefixItems");
    private static final Set<String> NUMBERS =
            Set.of(
                    "minimum",
                    "maximum",
                    "minLength",
                    "maxLength",
                    "minItems",
                    "maxItems",
                    "minProperties",
                    "maxProperties",
                    "minContains",
                    "maxContains");
    private static final Set<String> OTHERS =
            Set.of(
                    "const",
                    "dependentRequired",
                    "enum",
                    "exclusiveMaximum",
                    "exclusiveMinimum",
                    "multipleOf",
                    "pattern",
                    "required",
                    "type",
                    "uniqueItems");

    private JsonKeywords() {}

    /// Returns false for annotations, definitions and unknown names.
    static boolean isConstraint(String keyword) {
        return SCHEMAS.contains(keyword)
                || NAMED_SCHEMAS.contains(keyword)
                || NUMBERS.contains(keyword)
                || OTHERS.contains(keyword)
                || REFERENCES.contains(keyword);
    }

    static boolean isSchema(JsonNode node) {
        return node.isObject() || node.isBoolean();
    }

    /// Returns the nodes in a keyword's value that must be schemas.
    static Stream<JsonNode> subschemas(String keyword, JsonNode value) {
        if (NAMED_SCHEMAS.contains(keyword) || (SCHEMAS.contains(keyword) && value.isArray())) {
            return value.valueStream()
                    .filter(each -> !(each.isArray() && keyword.equals("dependencies")));
        }
        return SCHEMAS.contains(keyword) ? Stream.of(value) : Stream.empty();
    }

    static boolean hasValidForm(String keyword, JsonNode value) {
        return switch (keyword) {
            case "type" ->
                    (value.isArray() ? value.valueStream() : Stream.of(value))
                            .allMatch(type -> type.isTextual() && TYPES.contains(type.asText()));
            case "required" -> value.isArray() && value.valueStream().allMatch(JsonNode::isTextual);
            case "enum" -> value.isArray();
            case "$ref", "$dynamicRef", "$recursiveRef", "pattern" -> value.isTextual();
            case "multipleOf" -> JsonValue.isFinite(value) && value.decimalValue().signum() > 0;
            case "exclusiveMinimum", "exclusiveMaximum" ->
                    JsonValue.isFinite(value) || value.isBoolean();
            case "uniqueItems" -> value.isBoolean();
            case "dependentRequired" ->
                    value.isObject() && value.valueStream().allMatch(JsonNode::isArray);
            case "items" -> true;
            case String _ when NUMBERS.contains(keyword) -> JsonValue.isFinite(value);
            case String _ when NAMED_SCHEMAS.contains(keyword) -> value.isObject();
            default -> !SCHEMAS.contains(keyword) || value.isArray() == LISTS.contains(keyword);
        };
    }
}
