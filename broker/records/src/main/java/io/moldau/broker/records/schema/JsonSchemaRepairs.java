package io.moldau.broker.records.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.SpecificationVersion;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/// Rewrites what registries and Confluent's clients tolerate in a JSON Schema, and the validator
/// does not.
@NullMarked
final class JsonSchemaRepairs {
    private static final String DIALECT = "$schema";

    private JsonSchemaRepairs() {}

    /// @param text of which `root` is the tree
    static void apply(ObjectNode root, String text) {
        // A schema of an unknown draft is one of draft 7.
        var dialect = withoutScheme(root.path(DIALECT).asText());
        var draft =
                Arrays.stream(SpecificationVersion.values())
                        .filter(each -> withoutScheme(each.getDialectId()).equals(dialect))
                        .findFirst()
                        .orElse(SpecificationVersion.DRAFT_7);
        if (root.has(DIALECT)) {
            root.put(DIALECT, draft.getDialectId());
        }
        removeIgnored(root, draft);
        // `#/$defs/a` also finds `#/definitions/a`.
        if (root.get("definitions") instanceof ObjectNode definitions
                && text.contains("#/$defs/")) {
            var merged = root.objectNode();
            merged.setAll(definitions);
            if (root.get("$defs") instanceof ObjectNode own) {
                merged.setAll(own);
            }
            root.set("$defs", merged);
        }
    }

    private static String withoutScheme(String dialect) {
        return dialect.replaceAll("^https?:|#$", "");
    }

    /// Removes `id`, which only draft 4 has, and definitions that are no schemas.
    private static void removeIgnored(JsonNode schema, SpecificationVersion draft) {
        if (!(schema instanceof ObjectNode object)) {
            schema.forEach(each -> removeIgnored(each, draft));
            return;
        }
        if (draft != SpecificationVersion.DRAFT_4 && object.path("id").isValueNode()) {
            object.remove("id");
        }
        for (var keyword : object.properties()) {
            var value = keyword.getValue();
            switch (keyword.getKey()) {
                case "const", "enum" -> {}
                case "definitions", "$defs" -> {
                    if (value instanceof ObjectNode definitions) {
                        definitions.removeIf(each -> !each.isObject() && !each.isBoolean());
                    }
                    value.forEach(each -> removeIgnored(each, draft));
                }
                case "properties", "patternProperties", "dependencies", "dependentSchemas" ->
                        value.forEach(each -> removeIgnored(each, draft));
                default -> removeIgnored(value, draft);
            }
        }
    }
}
