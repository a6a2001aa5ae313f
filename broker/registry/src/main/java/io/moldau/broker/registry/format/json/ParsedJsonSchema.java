package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import io.moldau.broker.registry.format.JsonTrees;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.proto.registry.SchemaType;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A JSON Schema of the drafts 4 to 2020-12. Its canonical text has no white space.
@NullMarked
public record ParsedJsonSchema(String canonicalText, JsonNode root, JsonReferences references)
        implements ParsedSchema {
    private static final Set<String> ANNOTATIONS = Set.of("title", "description", "$comment");

    public static ParsedJsonSchema parse(
            String text, SequencedMap<String, String> references, Deadline deadline) {
        deadline.hold(3 * JsonTrees.treeBytes(text));
        var root = JsonTrees.parse(text);
        return new ParsedJsonSchema(
                root.toString(), root, new JsonReferences(root, references, deadline));
    }

    @Override
    public SchemaType type() {
        return SchemaType.JSON;
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer, Deadline deadline) {
        return writer instanceof ParsedJsonSchema json
                ? new JsonCheck(this, json, deadline).run()
                : ParsedSchema.super.problemsReading(writer, deadline);
    }

    @Override
    public String normalizedText() {
        return JsonTrees.sorted(JsonTrees.parse(canonicalText)).toString();
    }

    /// Returns true if a part of this schema and one of another differ only in annotations, as do
    /// the parts that they refer to.
    boolean isEquivalent(JsonNode own, ParsedJsonSchema other, JsonNode theirs, Deadline deadline) {
        var followed = new IdentityHashMap<JsonNode, JsonNode>();
        for (var pending = new ArrayDeque<>(List.of(List.of(own, theirs))); !pending.isEmpty(); ) {
            deadline.step();
            var first = pending.element().getFirst();
            var second = pending.remove().getLast();
            if (first.isObject() && second.isObject() && names(first).equals(names(second))) {
                for (var name : names(first)) {
                    if ((name.equals("enum") || name.equals("const"))
                            && !first.get(name).equals(second.get(name))) {
                        return false;
                    }
                    pending.add(List.of(first.get(name), second.get(name)));
                }
            } else if (first.isArray() && second.isArray() && first.size() == second.size()) {
                IntStream.range(0, first.size())
                        .forEach(i -> pending.add(List.of(first.get(i), second.get(i))));
            } else if (!first.equals(second) || first.isContainerNode()) {
                return false;
            }
            var target = references.targetOf(first);
            var otherTarget = other.references.targetOf(second);
            if (references.isReplaced(first) != other.references.isReplaced(second)) {
                return false;
            }
            if (target != null
                    && otherTarget != null
                    && !isSame(followed.put(target, otherTarget), otherTarget)) {
                pending.add(List.of(target, otherTarget));
            }
        }
        return true;
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isSame(@Nullable JsonNode first, JsonNode second) {
        return first == second;
    }

    private static Set<String> names(JsonNode object) {
        return object.propertyStream()
                .filter(each ->
                        !(ANNOTATIONS.contains(each.getKey()) && each.getValue().isTextual()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
