package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.format.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A JSON Schema as a conjunction: a value must meet all `keywords`, and one branch of each choice.
/// `$ref` and `allOf` have been expanded.
///
/// @param keywords schema objects, of which only the keywords that combine no schemas count
/// @param choices the arrays of `anyOf` and `oneOf`
/// @param types those that a value can have; `number` stands for the numbers that are not integers
@NullMarked
record JsonConstraints(List<JsonNode> keywords, List<JsonNode> choices, Set<String> types) {
    static final JsonConstraints NONE =
            new JsonConstraints(List.of(), List.of(), JsonKeywords.TYPES);

    /// Nodes count by their identity, because an equal `$ref` may have another target.
    record Key(List<Integer> keywords, List<Integer> choices, Set<String> types) {}

    Key key(ToIntFunction<JsonNode> ids) {
        return new Key(
                keywords.stream().map(ids::applyAsInt).toList(),
                choices.stream().map(ids::applyAsInt).toList(),
                types);
    }

    JsonConstraints and(List<JsonNode> schemas, JsonReferences references, Deadline deadline) {
        var newKeywords = new ArrayList<>(keywords);
        var newChoices = new ArrayList<>(choices);
        var newTypes = new TreeSet<>(types);
        var visited = Collections.newSetFromMap(new IdentityHashMap<JsonNode, Boolean>());
        visited.addAll(keywords);
        for (var pending = new ArrayDeque<>(schemas); !pending.isEmpty(); ) {
            deadline.step();
            var schema = pending.remove();
            if (!visited.add(schema)) {
                continue;
            }
            Optional.ofNullable(references.targetOf(schema)).ifPresent(pending::add);
            if (!references.isReplaced(schema)) {
                newTypes.retainAll(typesOf(schema));
                schema.path("allOf").forEach(pending::add);
                Stream.of("anyOf", "oneOf")
                        .filter(schema::has)
                        .map(schema::get)
                        .forEach(newChoices::add);
                if (!schema.isEmpty()) {
                    newKeywords.add(schema);
                }
            }
        }
        return new JsonConstraints(newKeywords, newChoices, newTypes);
    }

    JsonConstraints withoutFirstChoice() {
        return new JsonConstraints(keywords, choices.subList(1, choices.size()), types);
    }

    JsonConstraints only(String type) {
        return new JsonConstraints(keywords, choices, Set.of(type));
    }

    /// Returns the values of a keyword.
    Stream<JsonNode> all(String keyword) {
        return keywords.stream().filter(each -> each.has(keyword)).map(each -> each.get(keyword));
    }

    /// Returns the values to which `enum` or `const` limits a schema, or null.
    static @Nullable List<JsonNode> valuesOf(JsonNode schema) {
        return schema.has("const")
                ? List.of(schema.get("const"))
                : schema.has("enum") ? schema.get("enum").valueStream().toList() : null;
    }

    static String typeOf(JsonNode value) {
        if (value.isNumber()) {
            return value.decimalValue().stripTrailingZeros().scale() <= 0 ? "integer" : "number";
        }
        return value.getNodeType().name().toLowerCase(Locale.ROOT);
    }

    private static Set<String> typesOf(JsonNode schema) {
        if (schema.isBoolean() && !schema.asBoolean()) {
            return Set.of();
        }
        var types = new HashSet<>(JsonKeywords.TYPES);
        var declared = schema.path("type");
        if (!declared.isMissingNode()) {
            types.retainAll(
                    (declared.isArray() ? declared.valueStream() : Stream.of(declared))
                            .map(JsonNode::asText)
                            .toList());
            if (types.contains("number")) {
                types.add("integer");
            }
        }
        var values = valuesOf(schema);
        if (values != null) {
            types.retainAll(
                    values.stream().map(JsonConstraints::typeOf).collect(Collectors.toSet()));
        }
        return types;
    }
}
