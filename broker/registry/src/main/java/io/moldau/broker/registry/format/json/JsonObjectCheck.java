package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Compares the keywords of JSON Schema that apply to objects.
///
/// @param isLenient whether properties may be added to an open object, and removed from a closed
///   one
@NullMarked
record JsonObjectCheck(
        Comparison schemas,
        JsonMembers readers,
        JsonMembers writers,
        JsonEquivalence equivalence,
        boolean isLenient,
        Deadline deadline) {
    private static final List<String> DEPENDENCIES =
            List.of("dependencies", "dependentRequired", "dependentSchemas");

    interface Comparison {
        /// Each list is a conjunction.
        List<Incompatibility> compare(List<JsonNode> reader, List<JsonNode> writer);
    }

    void compare(JsonNode reader, JsonGuarantees writer, JsonProblems problems) {
        for (var name : reader.path("required")) {
            if (!writer.requires(name.asText())
                    && !reader.path("properties").path(name.asText()).has("default")) {
                problems.add(
                        "." + name.asText(),
                        "The reader requires this property and has no default for it, but the writer may omit it.");
            }
        }
        for (var view : readers.objectViews(reader, hasSameBranches(reader, writer))) {
            compareProperties(view, writer, problems);
        }
        if (reader.has("propertyNames")
                && writer.all("propertyNames")
                        .noneMatch(each -> accepts(reader.get("propertyNames"), each))) {
            problems.add("The reader's propertyNames rejects names that the writer allows.");
        }
        DEPENDENCIES.stream()
                .flatMap(keyword -> reader.path(keyword).propertyStream())
                .filter(each -> !isImplied(each.getKey(), each.getValue(), writer))
                .forEach(each ->
                        problems.add(
                                "." + each.getKey(),
                                "The reader has a dependency of this property that the writer may violate."));
    }

    private boolean accepts(JsonNode reader, JsonNode writer) {
        return schemas.compare(List.of(reader), List.of(writer)).isEmpty();
    }

    /// A branch that fails evaluates no property, so the reader's branches count only if they have
    /// decided the same for the writer.
    private boolean hasSameBranches(JsonNode reader, JsonGuarantees writer) {
        return reader.has("unevaluatedProperties")
                && writer.having("unevaluatedProperties")
                        .anyMatch(each ->
                                JsonMembers.APPLICATORS.stream()
                                        .allMatch(keyword ->
                                                equivalence.haveEqual(keyword, reader, each)));
    }

    private void compareProperties(JsonNode reader, JsonGuarantees writer, JsonProblems problems) {
        var properties = reader.path("properties");
        boolean hasWildcard = JsonMembers.hasWildcard(reader);
        // Then no pattern has to be compiled for a property that both sides name.
        boolean arePatternsImplied =
                !reader.has("patternProperties")
                        || writer.wildcards().stream()
                                .anyMatch(view -> acceptsSamePatterns(reader, view));
        var names =
                Stream.concat(
                                properties.propertyStream().map(Map.Entry::getKey),
                                hasWildcard
                                        ? writer.declared().keySet().stream()
                                                .filter(name -> !properties.has(name))
                                        : Stream.empty())
                        .iterator();
        while (names.hasNext() && !problems.isFull()) {
            deadline.step();
            var name = names.next();
            var declared = writer.declared().getOrDefault(name, List.of());
            if (!(arePatternsImplied
                    && properties.has(name)
                    && schemas.compare(List.of(properties.get(name)), declared).isEmpty())) {
                compareProperty(reader, name, writer, problems);
            }
        }
        if (hasWildcard
                && Stream.concat(writer.wildcards().stream(), Stream.of(BooleanNode.TRUE))
                        .noneMatch(view -> acceptsOtherProperties(reader, view))
                && !(isLenient
                        && !(reader.path("additionalProperties").isObject()
                                && writer.wildcards().stream()
                                        .anyMatch(view ->
                                                view.path("additionalProperties").isObject())))) {
            problems.add(
                    "The reader's additionalProperties or patternProperties reject properties that the writer allows.");
        }
    }

    private void compareProperty(
            JsonNode reader, String name, JsonGuarantees writer, JsonProblems problems) {
        var declared = writer.declared().getOrDefault(name, List.of());
        var written = new ArrayList<>(declared);
        writer.wildcards().forEach(view -> written.addAll(writers.ofProperty(view, name)));
        var read = readers.ofProperty(reader, name);
        var found = schemas.compare(read, written);
        if (found.isEmpty()) {
            return;
        }
        var location = "." + name;
        if (declared.isEmpty() && written.stream().allMatch(JsonNode::booleanValue)) {
            if (!isLenient) {
                problems.add(
                        location,
                        "The writer's object is open, so it may have written this property with any value, and the reader restricts it. To add optional properties later, start with \"additionalProperties\": false.");
            }
        } else if (!reader.path("properties").has(name)
                && read.equals(List.of(BooleanNode.FALSE))) {
            if (!isLenient) {
                problems.add(
                        location,
                        "The writer may write this property, but the reader lacks it and allows no additional properties.");
            }
        } else {
            problems.addWithin(location, found);
        }
    }

    private boolean acceptsSamePatterns(JsonNode reader, JsonNode writer) {
        var written = writer.path("patternProperties");
        return reader.path("patternProperties")
                .propertyStream()
                .allMatch(each ->
                        written.has(each.getKey())
                                && accepts(each.getValue(), written.get(each.getKey())));
    }

    /// Compares the schemas of the properties that neither side names.
    private boolean acceptsOtherProperties(JsonNode reader, JsonNode writer) {
        var readerPatterns = reader.path("patternProperties");
        var writerPatterns = writer.path("patternProperties");
        deadline.step(writerPatterns.size());
        for (var pattern : readerPatterns.properties()) {
            var written =
                    writerPatterns.has(pattern.getKey())
                            ? Stream.of(writerPatterns.get(pattern.getKey()))
                            : Stream.concat(
                                    Stream.of(JsonMembers.additional(writer)),
                                    writerPatterns.valueStream());
            if (!written.allMatch(each -> accepts(pattern.getValue(), each))) {
                return false;
            }
        }
        return Stream.concat(
                        Stream.of(JsonMembers.additional(writer)),
                        writerPatterns
                                .propertyStream()
                                .filter(each -> !readerPatterns.has(each.getKey()))
                                .map(Map.Entry::getValue))
                .allMatch(each -> accepts(JsonMembers.additional(reader), each));
    }

    private boolean isImplied(String property, JsonNode dependency, JsonGuarantees writer) {
        deadline.step();
        var written =
                DEPENDENCIES.stream()
                        .flatMap(writer::all)
                        .map(each -> each.path(property))
                        .toList();
        if (!dependency.isArray()) {
            return schemas.compare(
                            List.of(dependency),
                            written.stream().filter(JsonKeywords::isSchema).toList())
                    .isEmpty();
        }
        written.forEach(each -> deadline.step(each.size()));
        var names =
                written.stream()
                        .filter(JsonNode::isArray)
                        .flatMap(JsonNode::valueStream)
                        .map(JsonNode::asText)
                        .collect(Collectors.toSet());
        return dependency
                .valueStream()
                .map(JsonNode::asText)
                .allMatch(name -> writer.requires(name) || names.contains(name));
    }
}
