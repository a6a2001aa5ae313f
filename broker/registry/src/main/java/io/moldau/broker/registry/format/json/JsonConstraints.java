package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.format.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// A JSON Schema as a conjunction: a value must meet all `keywords`, and one branch of each choice.
/// `$ref` and `allOf` have been expanded.
///
/// @param keywords schema objects, of which only the keywords that combine no schemas count
/// @param choices the arrays of `anyOf` and `oneOf`
/// @param types those that a value can have; `number` means the numbers that are not integers
@NullMarked
record JsonConstraints(List<JsonNode> keywords, List<JsonNode> choices, Set<String> types) {
    static final JsonConstraints NONE =
            new JsonConstraints(List.of(), List.of(), JsonKeywords.TYPES);

    int size() {
        return keywords.size() + choices.size();
    }

    /// Nodes count by their identity, because an equal `$ref` may have another target.
    void appendKey(StringBuilder key, ToIntFunction<JsonNode> ids) {
        keywords.forEach(each -> key.append(ids.applyAsInt(each)).append(','));
        choices.forEach(each -> key.append(ids.applyAsInt(each)).append(';'));
        int bits = 0;
        for (var type : JsonKeywords.TYPES) {
            bits = 2 * bits + (types.contains(type) ? 1 : 0);
        }
        key.append(bits).append('.');
    }

    JsonConstraints and(List<JsonNode> schemas, JsonReferences references, Deadline deadline) {
        deadline.step(size());
        var newKeywords = new ArrayList<>(keywords);
        var newChoices = new ArrayList<>(choices);
        var newTypes = new TreeSet<>(types);
        var visited =
                Collections.newSetFromMap(new IdentityHashMap<JsonNode, Boolean>(keywords.size()));
        visited.addAll(keywords);
        for (var pending = new ArrayDeque<>(schemas); !pending.isEmpty(); ) {
            deadline.step();
            var schema = pending.remove();
            if (!visited.add(schema)) {
                continue;
            }
            Optional.ofNullable(references.targetOf(schema)).ifPresent(pending::add);
            if (!references.isReplaced(schema)) {
                newTypes.retainAll(typesOf(schema, deadline));
                schema.path("allOf").forEach(pending::add);
                JsonKeywords.CHOICES.stream()
                        .filter(schema::has)
                        .map(schema::get)
                        .forEach(newChoices::add);
                if (!schema.isEmpty()) {
                    newKeywords.add(schema);
                }
            }
        }
        return new JsonConstraints(
                newKeywords,
                newChoices,
                newChoices.stream().anyMatch(JsonNode::isEmpty) ? Set.of() : newTypes);
    }

    JsonConstraints withChoices(List<JsonNode> others) {
        return new JsonConstraints(keywords, others, types);
    }

    JsonConstraints only(String type) {
        return new JsonConstraints(keywords, choices, Set.of(type));
    }

    /// Returns the members of the conjunction.
    List<JsonConstraints> split() {
        var parts = new ArrayList<>(List.of(new JsonConstraints(List.of(), List.of(), types)));
        keywords.forEach(each ->
                parts.add(new JsonConstraints(List.of(each), List.of(), JsonKeywords.TYPES)));
        choices.forEach(each -> parts.add(NONE.withChoices(List.of(each))));
        return parts;
    }

    private static Set<String> typesOf(JsonNode schema, Deadline deadline) {
        if (schema.isBoolean() && !schema.asBoolean()) {
            return Set.of();
        }
        var types = new HashSet<>(JsonKeywords.TYPES);
        var declared = schema.path("type");
        if (!declared.isMissingNode()) {
            deadline.step(declared.size());
            types.retainAll(
                    (declared.isArray() ? declared.valueStream() : Stream.of(declared))
                            .map(JsonNode::asText)
                            .toList());
            if (types.contains("number")) {
                types.add("integer");
            }
        }
        var values = JsonValue.listedIn(schema);
        if (values != null) {
            types.retainAll(
                    values.stream()
                            .map(each -> JsonValue.typeOf(each, deadline))
                            .collect(Collectors.toSet()));
        }
        return types;
    }
}
