package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.moldau.broker.registry.format.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Finds the schemas that apply to the properties of an object and to the items of an array.
@NullMarked
final class JsonMembers {
    /// The keywords whose schemas apply to the same value.
    static final List<String> APPLICATORS =
            List.of("allOf", "anyOf", "oneOf", "dependentSchemas", "if", "then", "else");

    private static final int ENTRY_BYTES = 100;

    private final JsonReferences references;
    private final JsonPatterns patterns;
    private final Deadline deadline;
    private final boolean isReader;
    private final IdentityHashMap<JsonNode, List<JsonNode>> views = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, List<JsonNode>> viewsWithBranches =
            new IdentityHashMap<>();

    /// @param isReader what to assume about a pattern that RE2 cannot evaluate: that it constrains
    ///   a reader, and does not constrain a writer
    JsonMembers(
            JsonReferences references, JsonPatterns patterns, Deadline deadline, boolean isReader) {
        this.references = references;
        this.patterns = patterns;
        this.deadline = deadline;
        this.isReader = isReader;
    }

    JsonMembers inOtherRole() {
        return new JsonMembers(references, patterns, deadline, !isReader);
    }

    /// Returns the target of a `$ref` whose other keywords are ignored, or else the schema.
    JsonNode replacementOf(JsonNode schema) {
        var target = references.targetOf(schema);
        return target != null && references.isReplaced(schema) ? target : schema;
    }

    JsonConstraints constraints(JsonConstraints base, List<JsonNode> schemas) {
        return base.and(schemas, references, deadline);
    }

    /// Returns true if a branch of a choice, at any depth, has schemas for properties or items.
    boolean hasMembers(JsonNode choice) {
        var visited = Collections.newSetFromMap(new IdentityHashMap<JsonNode, Boolean>());
        for (var pending = new ArrayDeque<>(List.of(choice)); !pending.isEmpty(); ) {
            for (var branch : pending.remove()) {
                var all = constraints(JsonConstraints.NONE, List.of(branch));
                if (all.keywords().stream()
                        .anyMatch(each ->
                                hasWildcard(each)
                                        || Stream.of("properties", "items", "prefixItems")
                                                .anyMatch(each::has))) {
                    return true;
                }
                all.choices().stream().filter(visited::add).forEach(pending::add);
            }
        }
        return false;
    }

    /// Returns the schema and, if it has `unevaluatedProperties`, one that says the same with
    /// `additionalProperties`.
    ///
    /// @param countsBranches whether a property that only a branch has counts as evaluated
    List<JsonNode> objectViews(JsonNode schema, boolean countsBranches) {
        return schema.has("unevaluatedProperties")
                ? (countsBranches ? viewsWithBranches : views)
                        .computeIfAbsent(schema, _ -> newViews(schema, countsBranches))
                : List.of(schema);
    }

    private List<JsonNode> newViews(JsonNode schema, boolean countsBranches) {
        deadline.hold(4 * ENTRY_BYTES);
        var view = JsonNodeFactory.instance.objectNode();
        var visited = Collections.newSetFromMap(new IdentityHashMap<JsonNode, Boolean>());
        for (var pending = new ArrayDeque<>(List.of(schema)); !pending.isEmpty(); ) {
            deadline.step();
            var next = pending.remove();
            if (!visited.add(next)) {
                continue;
            }
            Optional.ofNullable(references.targetOf(next)).ifPresent(pending::add);
            if (references.isReplaced(next)) {
                continue;
            }
            if (next.has("additionalProperties")) {
                return List.of(schema);
            }
            for (var keyword : List.of("properties", "patternProperties")) {
                deadline.step(next.path(keyword).size());
                deadline.hold((long) ENTRY_BYTES * next.path(keyword).size());
                next.path(keyword)
                        .properties()
                        .forEach(each -> view.withObjectProperty(keyword).put(each.getKey(), true));
            }
            for (var keyword : countsBranches ? APPLICATORS : List.of("allOf")) {
                var value = next.path(keyword);
                (value.isArray() || keyword.equals("dependentSchemas")
                                ? value.valueStream()
                                : Stream.of(value))
                        .forEach(pending::add);
            }
        }
        return List.of(
                schema, view.set("additionalProperties", schema.get("unevaluatedProperties")));
    }

    List<JsonNode> ofProperty(JsonNode view, String name) {
        var schemas = new ArrayList<JsonNode>();
        boolean isDeclared = view.path("properties").has(name);
        if (isDeclared) {
            schemas.add(view.get("properties").get(name));
        }
        for (var each : view.path("patternProperties").properties()) {
            var matches = patterns.matches(each.getKey(), name);
            if (matches.orElse(isReader)) {
                schemas.add(each.getValue());
            }
            isDeclared |= matches.orElse(!isReader);
        }
        if (!isDeclared) {
            schemas.add(additional(view));
        }
        return schemas;
    }

    /// Returns true if a view constrains properties that it does not name.
    static boolean hasWildcard(JsonNode view) {
        return view.has("additionalProperties") || view.has("patternProperties");
    }

    static JsonNode additional(JsonNode view) {
        return view.has("additionalProperties")
                ? view.get("additionalProperties")
                : BooleanNode.TRUE;
    }

    /// Returns the schemas of the first items.
    static JsonNode tuple(JsonNode schema) {
        return schema.path(schema.path("items").isArray() ? "items" : "prefixItems");
    }

    /// Other keywords may evaluate an item, so `unevaluatedItems` beside them binds only a reader.
    JsonNode ofItem(JsonNode schema, int index) {
        deadline.step();
        if (index < tuple(schema).size()) {
            return tuple(schema).get(index);
        }
        var rest = schema.path("items").isArray() ? "additionalItems" : "items";
        boolean mayBeEvaluated =
                references.targetOf(schema) != null
                        || schema.has("contains")
                        || APPLICATORS.stream().anyMatch(schema::has);
        return (mayBeEvaluated && !isReader ? Stream.of(rest) : Stream.of(rest, "unevaluatedItems"))
                .filter(schema::has)
                .map(schema::get)
                .findFirst()
                .orElse(BooleanNode.TRUE);
    }
}
