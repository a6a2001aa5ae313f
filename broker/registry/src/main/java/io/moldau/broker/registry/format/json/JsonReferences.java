package io.moldau.broker.registry.format.json;

import static io.moldau.broker.records.value.CodecException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.InvalidSchemaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The target of each `$ref` in the parts of a schema that apply to a value. Those parts must be
/// well-formed; a definition that none of them uses may have any content.
///
/// The constructor removes the keywords that the schema's draft lacks from these parts.
@NullMarked
final class JsonReferences {
    private record Ignored(ObjectNode schema, String keyword) {}

    private final IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();
    private final Set<JsonNode> replaced = Collections.newSetFromMap(new IdentityHashMap<>());

    /// @throws InvalidSchemaException if the schema is malformed, or a `$ref` has no target
    JsonReferences(JsonDocuments documents, Deadline deadline) {
        var visited = Collections.newSetFromMap(new IdentityHashMap<JsonNode, Boolean>());
        var ignored = new ArrayList<Ignored>();
        for (var pending = new ArrayDeque<>(List.of(documents.root())); !pending.isEmpty(); ) {
            var next = pending.remove();
            deadline.step();
            if (!JsonKeywords.isSchema(next.node())) {
                throw new InvalidSchemaException(
                        "%s is not a JSON Schema, which is an object, true or false."
                                .formatted(quote(next.node())));
            }
            if (!(next.node() instanceof ObjectNode schema) || !visited.add(schema)) {
                continue;
            }
            deadline.step(schema.size());
            var reference =
                    JsonKeywords.REFERENCES.stream()
                            .filter(each -> schema.has(each) && next.draft().has(each))
                            .findFirst();
            if (reference.isPresent()) {
                checkForm(reference.get(), schema.get(reference.get()));
                var target = documents.find(schema, schema.get(reference.get()).asText());
                targets.put(schema, target.node());
                pending.add(target);
                if (next.draft() != JsonDraft.V2019) {
                    replaced.add(schema);
                    continue;
                }
            }
            for (var member : schema.properties()) {
                var keyword = member.getKey();
                var value = member.getValue();
                if (isIgnored(keyword, value, next.draft())) {
                    ignored.add(new Ignored(schema, keyword));
                } else {
                    checkForm(keyword, value);
                    JsonKeywords.subschemas(keyword, value).map(next::with).forEach(pending::add);
                }
            }
        }
        // A pointer may lead through such a keyword.
        ignored.forEach(each -> each.schema().remove(each.keyword()));
    }

    private static boolean isIgnored(String keyword, JsonNode value, JsonDraft draft) {
        return !draft.has(keyword)
                || (draft.ignoresMalformed(keyword)
                        && !(JsonKeywords.hasValidForm(keyword, value)
                                && JsonKeywords.subschemas(keyword, value)
                                        .allMatch(JsonKeywords::isSchema)));
    }

    private static void checkForm(String keyword, JsonNode value) {
        if (!JsonKeywords.hasValidForm(keyword, value)) {
            throw new InvalidSchemaException(
                    "%s is not a valid value of the keyword %s.".formatted(quote(value), keyword));
        }
    }

    /// Returns the schema that `node` refers to, or null.
    @Nullable JsonNode targetOf(JsonNode node) {
        return targets.get(node);
    }

    /// Returns true if the other keywords of a node with a `$ref` are ignored.
    boolean isReplaced(JsonNode node) {
        return replaced.contains(node);
    }
}
