package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.broker.registry.format.Deadline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// What a writer's constraints say about each of its values, whichever branches it takes. The
/// indexes let many constraints of a reader be compared with many of the writer in linear time.
@NullMarked
final class JsonGuarantees implements AutoCloseable {
    private static final int ENTRY_BYTES = 100;

    private final JsonConstraints constraints;
    private final Deadline deadline;
    private final Map<String, List<JsonNode>> byKeyword = new HashMap<>();
    private final Set<String> required = new HashSet<>();
    private final Map<String, List<JsonNode>> declared = new LinkedHashMap<>();
    private final List<JsonNode> wildcards = new ArrayList<>();
    private long heldBytes;

    JsonGuarantees(JsonConstraints constraints, JsonMembers members, Deadline deadline) {
        this.constraints = constraints;
        this.deadline = deadline;
        for (var schema : constraints.keywords()) {
            hold(schema.size());
            schema.fieldNames()
                    .forEachRemaining(name ->
                            byKeyword.computeIfAbsent(name, _ -> new ArrayList<>(1)).add(schema));
            hold(schema.path("required").size());
            schema.path("required").forEach(name -> required.add(name.asText()));
            for (var view : members.objectViews(schema, true)) {
                hold(view.path("properties").size());
                view.path("properties")
                        .properties()
                        .forEach(each ->
                                declared.computeIfAbsent(each.getKey(), _ -> new ArrayList<>(1))
                                        .add(each.getValue()));
                if (JsonMembers.hasWildcard(view)) {
                    wildcards.add(view);
                }
            }
        }
    }

    /// Counts entries that live as long as this object.
    void hold(int entries) {
        deadline.step(entries);
        deadline.hold((long) ENTRY_BYTES * entries);
        heldBytes += (long) ENTRY_BYTES * entries;
    }

    JsonConstraints constraints() {
        return constraints;
    }

    Set<String> types() {
        return constraints.types();
    }

    /// Returns the schemas that have a keyword.
    Stream<JsonNode> having(String keyword) {
        return byKeyword.getOrDefault(keyword, List.of()).stream().peek(_ -> deadline.step());
    }

    /// Returns the values of a keyword.
    Stream<JsonNode> all(String keyword) {
        return having(keyword).map(each -> each.get(keyword));
    }

    boolean requires(String property) {
        deadline.step();
        return required.contains(property);
    }

    /// Returns the schemas in `properties`, by name.
    Map<String, List<JsonNode>> declared() {
        return declared;
    }

    /// Returns the views that constrain properties which they do not name.
    List<JsonNode> wildcards() {
        deadline.step(wildcards.size());
        return wildcards;
    }

    @Override
    public void close() {
        deadline.release(heldBytes);
    }
}
