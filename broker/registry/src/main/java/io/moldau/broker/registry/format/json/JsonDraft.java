package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// The drafts of JSON Schema, as far as they differ for a check.
@NullMarked
enum JsonDraft {
    V4,
    V6,
    V7,
    /// Also 2020-12. Since then, the keywords beside a `$ref` apply.
    V2019;

    private static final Set<String> SINCE_6 = Set.of("const", "contains", "propertyNames");
    private static final Set<String> SINCE_7 = Set.of("if", "then", "else");
    private static final Set<String> SINCE_2019 =
            Set.of(
                    "$dynamicRef",
                    "$recursiveRef",
                    "dependentRequired",
                    "dependentSchemas",
                    "maxContains",
                    "minContains",
                    "prefixItems",
                    "unevaluatedItems",
                    "unevaluatedProperties");

    /// Registries hold schemas of the later drafts with any value in these.
    private static final Set<String> UNCHECKED_SINCE_2019 =
            Set.of(
                    "additionalItems",
                    "dependencies",
                    "dependentRequired",
                    "else",
                    "maxContains",
                    "minContains",
                    "multipleOf",
                    "then");

    static JsonDraft of(JsonNode document) {
        var uri = document.path("$schema").asText();
        return uri.contains("/draft/20")
                ? V2019
                : uri.contains("/draft-04/") ? V4 : uri.contains("/draft-06/") ? V6 : V7;
    }

    boolean has(String keyword) {
        var first =
                SINCE_2019.contains(keyword)
                        ? V2019
                        : SINCE_7.contains(keyword) ? V7 : SINCE_6.contains(keyword) ? V6 : V4;
        return compareTo(first) >= 0;
    }

    boolean ignoresMalformed(String keyword) {
        return this == V2019 && UNCHECKED_SINCE_2019.contains(keyword);
    }
}
