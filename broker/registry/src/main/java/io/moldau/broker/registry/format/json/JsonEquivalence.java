package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.format.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Finds the parts of two schemas that have the same constraints, as have the parts that they refer
/// to. A part is a schema or a list of schemas. Each part and each pair is examined once.
@NullMarked
final class JsonEquivalence {
    private static final int ENTRY_BYTES = 200;

    /// @param id of the node
    /// @param form equal for parts that can differ only in the targets of their references
    /// @param linked the target of the part's `$ref`, and the parts directly inside it that have
    ///   one
    private record Part(int id, int form, List<JsonNode> linked) {}

    /// Two parts of one form are equal until a pair that they link to is not.
    private static final class Pair {
        final Part first;
        final Part second;
        final List<Pair> dependents = new ArrayList<>(1);
        boolean isEqual = true;

        Pair(Part first, Part second) {
            this.first = first;
            this.second = second;
        }
    }

    /// A set of parts, in which equal ones are found.
    final class Index {
        private final Map<Integer, List<JsonNode>> byForm = new HashMap<>();

        void add(JsonNode node) {
            byForm.computeIfAbsent(partOf(node).form(), _ -> new ArrayList<>(1)).add(node);
        }

        boolean contains(JsonNode node) {
            return byForm.getOrDefault(partOf(node).form(), List.of()).stream()
                    .anyMatch(each -> areEqual(node, each));
        }
    }

    private final JsonReferences first;
    private final JsonReferences second;
    private final Deadline deadline;
    private final IdentityHashMap<JsonNode, Part> parts = new IdentityHashMap<>();
    private final Map<String, Integer> forms = new HashMap<>();
    private final Map<Long, Pair> pairs = new HashMap<>();

    JsonEquivalence(JsonReferences first, JsonReferences second, Deadline deadline) {
        this.first = first;
        this.second = second;
        this.deadline = deadline;
    }

    int idOf(JsonNode node) {
        return partOf(node).id();
    }

    boolean areEqual(JsonNode one, JsonNode other) {
        var part = partOf(one);
        if (part.form() != partOf(other).form()) {
            return false;
        }
        if (part.linked().isEmpty()) {
            return true;
        }
        var pending = new ArrayDeque<Pair>();
        var different = new ArrayDeque<Pair>();
        var result = pairOf(one, other, pending);
        while (!pending.isEmpty()) {
            var pair = pending.remove();
            if (pair.first.form() != pair.second.form()) {
                different.add(pair);
                continue;
            }
            for (int i = 0; i < pair.first.linked().size(); i++) {
                var linked =
                        pairOf(pair.first.linked().get(i), pair.second.linked().get(i), pending);
                deadline.hold(Long.BYTES);
                linked.dependents.add(pair);
                if (!linked.isEqual) {
                    different.add(pair);
                }
            }
        }
        while (!different.isEmpty()) {
            var pair = different.remove();
            if (pair.isEqual) {
                pair.isEqual = false;
                different.addAll(pair.dependents);
            }
        }
        return result.isEqual;
    }

    /// Returns true if both schemas lack a keyword that contains schemas, or have equal ones in it.
    boolean haveEqual(String keyword, JsonNode one, JsonNode other) {
        var value = one.path(keyword);
        var otherValue = other.path(keyword);
        if (value.isMissingNode() || otherValue.isMissingNode()) {
            return value.isMissingNode() && otherValue.isMissingNode();
        }
        return JsonKeywords.NAMED_SCHEMAS.contains(keyword)
                ? value.size() == otherValue.size()
                        && value.propertyStream()
                                .allMatch(each ->
                                        otherValue.has(each.getKey())
                                                && areEqual(
                                                        each.getValue(),
                                                        otherValue.get(each.getKey())))
                : areEqual(value, otherValue);
    }

    private Pair pairOf(JsonNode one, JsonNode other, ArrayDeque<Pair> pending) {
        var part = partOf(one);
        var otherPart = partOf(other);
        return pairs.computeIfAbsent(
                (long) part.id() << Integer.SIZE | otherPart.id(),
                _ -> {
                    deadline.hold(ENTRY_BYTES);
                    pending.add(new Pair(part, otherPart));
                    return pending.getLast();
                });
    }

    private Part partOf(JsonNode node) {
        deadline.step();
        var part = parts.get(node);
        if (part == null) {
            var linked = new ArrayList<JsonNode>();
            var form = formOf(node, linked);
            deadline.hold(
                    forms.containsKey(form) ? ENTRY_BYTES / 2 : ENTRY_BYTES + 2L * form.length());
            part =
                    new Part(
                            parts.size(),
                            forms.computeIfAbsent(form, _ -> forms.size()),
                            List.copyOf(linked));
            parts.put(node, part);
        }
        return part;
    }

    private String formOf(JsonNode node, List<JsonNode> linked) {
        var form = new StringBuilder();
        if (node.isArray()) {
            node.forEach(each -> append(each, form, linked));
            return form.append(']').toString();
        }
        if (!node.isObject()) {
            return node.booleanValue() ? "" : "false";
        }
        var references = first.targetOf(node) != null ? first : second;
        var target = references.targetOf(node);
        if (target != null) {
            linked.add(target);
        }
        if (references.isReplaced(node)) {
            return "=" + node.path("$ref").asText();
        }
        deadline.step(node.size());
        for (var keyword :
                node.propertyStream()
                        .map(Map.Entry::getKey)
                        .filter(JsonKeywords::isConstraint)
                        .sorted()
                        .toList()) {
            var value = node.get(keyword);
            form.append(keyword).append('{');
            if (JsonKeywords.SCHEMAS.contains(keyword)) {
                append(value, form, linked);
            } else if (JsonKeywords.NAMED_SCHEMAS.contains(keyword)) {
                for (var member :
                        value.propertyStream().sorted(Map.Entry.comparingByKey()).toList()) {
                    append(member.getKey(), form);
                    if (member.getValue().isArray()) {
                        append(JsonValue.canonicalText(member.getValue(), deadline), form);
                    } else {
                        append(member.getValue(), form, linked);
                    }
                }
            } else if (value.isArray() && !keyword.equals("const")) {
                value.valueStream()
                        .map(each -> JsonValue.canonicalText(each, deadline))
                        .sorted()
                        .forEach(each -> append(each, form));
            } else {
                append(JsonValue.canonicalText(value, deadline), form);
            }
            form.append('}');
        }
        return form.toString();
    }

    private void append(JsonNode node, StringBuilder form, List<JsonNode> linked) {
        var part = partOf(node);
        form.append(part.form()).append(',');
        if (!part.linked().isEmpty()) {
            linked.add(node);
        }
    }

    private static void append(String text, StringBuilder form) {
        form.append(text.length()).append(':').append(text);
    }
}
