package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.text.ClientRegex;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Finds the schemas that apply to the properties of an object and to the items of an array.
@NullMarked
final class JsonMembers {
    /// The keywords whose schemas apply to the same value.
    static final List<String> APPLICATORS =
            List.of("allOf", "anyOf", "oneOf", "dependentSchemas", "if", "then", "else");

    private final JsonReferences references;
    private final Deadline deadline;
    private final boolean isReader;
    private final Map<String, Optional<Pattern>> patterns = new HashMap<>();

    /// @param isReader what to assume about a pattern that RE2 cannot evaluate: that it constrains
    ///   a reader, and does not constrain a writer
    JsonMembers(JsonReferences references, Deadline deadline, boolean isReader) {
        this.references = references;
        this.deadline = deadline;
        this.isReader = isReader;
    }

    JsonConstraints constraints(JsonConstraints base, List<JsonNode> schemas) {
        return base.and(schemas, references, deadline);
    }

    /// Returns the schema and, if it has `unevaluatedProperties`, one that says the same with
    /// `additionalProperties`.
    ///
    /// @param countsBranches whether a property that only a branch has counts as evaluated
    List<JsonNode> objectViews(JsonNode schema, boolean countsBranches) {
        if (!schema.has("unevaluatedProperties")) {
            return List.of(schema);
        }
        var view = JsonNodeFactory.instance.objectNode();
        var visited = Collections.newSetFromMap(new IdentityHashMap<JsonNode, Boolean>());
        for (var pending = new ArrayDeque<>(List.of(schema)); !pending.isEmpty(); ) {
            deadline.step();
            var next = pending.remove();
            if (!visited.add(next)) {
                continue;
            }
            if (next.has("additionalProperties")) {
                return List.of(schema);
            }
            for (var keyword : List.of("properties", "patternProperties")) {
                next.path(keyword)
                        .properties()
                        .forEach(each -> view.withObjectProperty(keyword).put(each.getKey(), true));
            }
            Optional.ofNullable(references.targetOf(next)).ifPresent(pending::add);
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
            deadline.step(name.length() + each.getKey().length());
            var matches =
                    patterns.computeIfAbsent(each.getKey(), this::compile)
                            .map(pattern -> pattern.matcher(name).find());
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

    private Optional<Pattern> compile(String regex) {
        deadline.check();
        try {
            return Optional.of(ClientRegex.compile(regex));
        } catch (PatternSyntaxException _) {
            return Optional.empty();
        }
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
