package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.moldau.broker.registry.format.CheckLimitException;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Checks that every value that is valid for a writer's JSON Schema is valid for a reader's.
///
/// It compares keywords, so it rejects some schemas that are compatible. As in Confluent's
/// registry, it accepts three changes after which validation can fail: a required property that has
/// a default, a new branch of `oneOf` that overlaps another, and a change of `format`.
///
/// A pair of schemas that is met again while it is being compared is assumed to be compatible. If
/// that comparison then fails, the results that may depend on the assumption are forgotten.
@NullMarked
final class JsonCheck {
    private static final int DEPTH_MAX = 250;
    private static final int PAIRS_MAX = 200_000;

    private record Pair(
            JsonConstraints.Key reader, JsonConstraints.Key writer, boolean isReversed) {}

    /// The results of a check, for both directions: `not` and `if` exchange reader and writer.
    private static final class Results {
        final IdentityHashMap<JsonNode, Integer> ids = new IdentityHashMap<>();
        final LinkedHashSet<Pair> assumed = new LinkedHashSet<>();
        final Map<Pair, List<Incompatibility>> failed = new HashMap<>();
        int depth;

        int idOf(JsonNode node) {
            return ids.computeIfAbsent(node, _ -> ids.size());
        }
    }

    private final ParsedJsonSchema readerSchema;
    private final ParsedJsonSchema writerSchema;
    private final Deadline deadline;
    private final JsonMembers readers;
    private final JsonMembers writers;
    private final Results results;
    private final boolean isReversed;

    JsonCheck(ParsedJsonSchema reader, ParsedJsonSchema writer, Deadline deadline) {
        this(reader, writer, deadline, new Results(), false);
    }

    private JsonCheck(
            ParsedJsonSchema reader,
            ParsedJsonSchema writer,
            Deadline deadline,
            Results results,
            boolean isReversed) {
        this.readerSchema = reader;
        this.writerSchema = writer;
        this.deadline = deadline;
        this.readers = new JsonMembers(reader.references(), deadline, true);
        this.writers = new JsonMembers(writer.references(), deadline, false);
        this.results = results;
        this.isReversed = isReversed;
    }

    List<Incompatibility> run() {
        if (readerSchema.isEquivalent(
                readerSchema.root(), writerSchema, writerSchema.root(), deadline)) {
            return List.of();
        }
        try {
            return compare(List.of(readerSchema.root()), List.of(writerSchema.root())).stream()
                    .map(problem -> new Incompatibility("$" + problem.location(), problem.rule()))
                    .toList();
        } catch (StackOverflowError _) {
            throw tooComplex();
        }
    }

    private static CheckLimitException tooComplex() {
        return new CheckLimitException(
                "The schemas are nested too deeply, or have too many alternatives, to be compared. Simplify them, or set the subject's compatibility to NONE.");
    }

    /// Each list is a conjunction. The locations of the result are relative.
    private List<Incompatibility> compare(List<JsonNode> reader, List<JsonNode> writer) {
        var problems =
                compare(
                        readers.constraints(JsonConstraints.NONE, reader),
                        writers.constraints(JsonConstraints.NONE, writer));
        // Some keywords can be compared only with themselves.
        boolean isUnchanged =
                !problems.isEmpty()
                        && reader.size() == 1
                        && writer.stream()
                                .anyMatch(each ->
                                        readerSchema.isEquivalent(
                                                reader.getFirst(), writerSchema, each, deadline));
        return isUnchanged ? List.of() : problems;
    }

    private boolean accepts(JsonNode reader, JsonNode writer) {
        return compare(List.of(reader), List.of(writer)).isEmpty();
    }

    private boolean isAcceptedBy(JsonNode reader, JsonNode writer) {
        return new JsonCheck(writerSchema, readerSchema, deadline, results, !isReversed)
                .accepts(/* reader= */ writer, /* writer= */ reader);
    }

    private List<Incompatibility> compare(JsonConstraints reader, JsonConstraints writer) {
        deadline.step();
        if (writer.types().isEmpty() || reader.equals(JsonConstraints.NONE)) {
            return List.of();
        }
        var pair = new Pair(reader.key(results::idOf), writer.key(results::idOf), isReversed);
        var known = results.failed.get(pair);
        if (known != null) {
            return known;
        }
        int assumedBefore = results.assumed.size();
        if (!results.assumed.add(pair)) {
            return List.of();
        }
        if (++results.depth > DEPTH_MAX || assumedBefore + results.failed.size() > PAIRS_MAX) {
            throw tooComplex();
        }
        var problems =
                compareNew(reader, writer).stream()
                        .distinct()
                        .limit(Incompatibility.REPORTED_MAX)
                        .toList();
        results.depth--;
        if (!problems.isEmpty()) {
            while (results.assumed.size() > assumedBefore) {
                results.assumed.removeLast();
            }
            results.failed.put(pair, problems);
        }
        return problems;
    }

    private List<Incompatibility> compareNew(JsonConstraints reader, JsonConstraints writer) {
        var problems = new ArrayList<Incompatibility>();
        if (!writer.choices().isEmpty()) {
            for (var branch : writer.choices().getFirst()) {
                problems.addAll(
                        compare(
                                reader,
                                writers.constraints(writer.withoutFirstChoice(), List.of(branch))));
            }
            return problems;
        }
        if (!reader.types().containsAll(writer.types())) {
            return List.of(problem(typeRule(reader, writer)));
        }
        for (var keywords : reader.keywords()) {
            deadline.step(
                    keywords.path("enum").size()
                            + writer.all("enum").mapToInt(JsonNode::size).sum());
            JsonBounds.violations(keywords, writer).forEach(rule -> problems.add(problem(rule)));
            if (writer.types().contains("object")) {
                readers.objectViews(keywords, hasSameBranches(keywords, writer))
                        .forEach(view -> compareObjects(view, writer, problems));
            }
            if (writer.types().contains("array")) {
                compareArrays(keywords, writer, problems);
            }
            compareConditions(keywords, writer, problems);
        }
        for (var choice : reader.choices()) {
            writer.types()
                    .forEach(type -> problems.addAll(compareBranches(choice, writer.only(type))));
        }
        return problems;
    }

    /// A branch that fails evaluates no property, so the reader's branches count only if they have
    /// decided the same for the writer.
    private boolean hasSameBranches(JsonNode reader, JsonConstraints writer) {
        return reader.has("unevaluatedProperties")
                && writer.keywords().stream()
                        .anyMatch(each ->
                                each.has("unevaluatedProperties")
                                        && JsonMembers.APPLICATORS.stream()
                                                .allMatch(keyword ->
                                                        readerSchema.isEquivalent(
                                                                reader.path(keyword),
                                                                writerSchema,
                                                                each.path(keyword),
                                                                deadline)));
    }

    private static String typeRule(JsonConstraints reader, JsonConstraints writer) {
        if (reader.types().isEmpty()) {
            return "The reader allows no value here, but the writer does.";
        }
        var missing = new TreeSet<>(writer.types());
        missing.removeAll(reader.types());
        return "The writer allows %s, and the reader does not."
                .formatted(String.join(", ", missing));
    }

    /// If only one branch has the writer's type, its problems are the most useful result.
    private List<Incompatibility> compareBranches(JsonNode choice, JsonConstraints writer) {
        var failures = new ArrayList<List<Incompatibility>>();
        for (var node : choice) {
            var branch = readers.constraints(JsonConstraints.NONE, List.of(node));
            if (branch.types().containsAll(writer.types())) {
                failures.add(compare(branch, writer));
                if (failures.getLast().isEmpty()) {
                    return List.of();
                }
            }
        }
        return failures.size() == 1
                ? failures.getFirst()
                : List.of(
                        problem(
                                "No branch of the reader's anyOf or oneOf accepts the writer's %s."
                                        .formatted(writer.types().iterator().next())));
    }

    private void compareObjects(
            JsonNode reader, JsonConstraints writer, List<Incompatibility> problems) {
        var views =
                writer.keywords().stream()
                        .flatMap(each -> writers.objectViews(each, true).stream())
                        .toList();
        var required = namesIn(writer.all("required"));
        for (var name : namesIn(Stream.of(reader.path("required")))) {
            if (!required.contains(name) && !reader.path("properties").path(name).has("default")) {
                problems.add(
                        new Incompatibility(
                                "." + name,
                                "The reader requires this property and has no default for it, but the writer may omit it."));
            }
        }
        var names = new LinkedHashSet<String>();
        Stream.concat(Stream.of(reader), views.stream())
                .forEach(view -> view.path("properties").fieldNames().forEachRemaining(names::add));
        for (var name : names) {
            var written =
                    views.stream()
                            .flatMap(view -> writers.ofProperty(view, name).stream())
                            .toList();
            var read = readers.ofProperty(reader, name);
            var found = compare(read, written);
            if (!found.isEmpty()
                    && views.stream().noneMatch(view -> view.path("properties").has(name))
                    && written.stream().allMatch(JsonNode::booleanValue)) {
                found =
                        List.of(
                                problem(
                                        "The writer's object is open, so it may have written this property with any value, and the reader restricts it. To add optional properties later, start with \"additionalProperties\": false."));
            } else if (!found.isEmpty()
                    && !reader.path("properties").has(name)
                    && read.equals(List.of(BooleanNode.FALSE))) {
                found =
                        List.of(
                                problem(
                                        "The writer may write this property, but the reader lacks it and allows no additional properties."));
            }
            addWithin("." + name, found, problems);
        }
        if (Stream.concat(views.stream(), Stream.of(BooleanNode.TRUE))
                .noneMatch(view -> acceptsOtherProperties(reader, view))) {
            problems.add(
                    problem(
                            "The reader's additionalProperties or patternProperties reject properties that the writer allows."));
        }
        if (reader.has("propertyNames")
                && writer.all("propertyNames")
                        .noneMatch(each -> accepts(reader.get("propertyNames"), each))) {
            problems.add(
                    problem("The reader's propertyNames rejects names that the writer allows."));
        }
        compareDependencies(reader, writer, problems);
    }

    /// Compares the schemas of the properties that neither side names.
    private boolean acceptsOtherProperties(JsonNode reader, JsonNode writer) {
        var readerPatterns = reader.path("patternProperties");
        var writerPatterns = writer.path("patternProperties");
        var unmatched = new ArrayList<>(List.of(JsonMembers.additional(writer)));
        writerPatterns.properties().stream()
                .filter(each -> !readerPatterns.has(each.getKey()))
                .forEach(each -> unmatched.add(each.getValue()));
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
        return unmatched.stream().allMatch(each -> accepts(JsonMembers.additional(reader), each));
    }

    private void compareDependencies(
            JsonNode reader, JsonConstraints writer, List<Incompatibility> problems) {
        var keywords = List.of("dependencies", "dependentRequired", "dependentSchemas");
        for (var dependency :
                keywords.stream()
                        .flatMap(keyword -> reader.path(keyword).propertyStream())
                        .toList()) {
            var written =
                    keywords.stream()
                            .flatMap(writer::all)
                            .map(each -> each.path(dependency.getKey()))
                            .toList();
            boolean isImplied =
                    dependency.getValue().isArray()
                            ? namesIn(
                                            Stream.concat(
                                                    written.stream().filter(JsonNode::isArray),
                                                    writer.all("required")))
                                    .containsAll(namesIn(Stream.of(dependency.getValue())))
                            : compare(
                                            List.of(dependency.getValue()),
                                            written.stream()
                                                    .filter(each ->
                                                            each.isObject() || each.isBoolean())
                                                    .toList())
                                    .isEmpty();
            if (!isImplied) {
                problems.add(
                        new Incompatibility(
                                "." + dependency.getKey(),
                                "The reader has a dependency of this property that the writer may violate."));
            }
        }
    }

    private static Set<String> namesIn(Stream<JsonNode> arrays) {
        return arrays.flatMap(JsonNode::valueStream)
                .map(JsonNode::asText)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private void compareArrays(
            JsonNode reader, JsonConstraints writer, List<Incompatibility> problems) {
        int length =
                Stream.concat(Stream.of(reader), writer.keywords().stream())
                        .mapToInt(each -> JsonMembers.tuple(each).size())
                        .max()
                        .orElse(0);
        for (int i = 0; i <= length; i++) {
            int index = i;
            var written =
                    writer.keywords().stream().map(each -> writers.ofItem(each, index)).toList();
            addWithin(
                    i < length ? "[" + i + "]" : "[]",
                    compare(List.of(readers.ofItem(reader, i)), written),
                    problems);
        }
        if (reader.has("contains")
                && writer.keywords().stream().noneMatch(each -> impliesContains(reader, each))) {
            problems.add(problem("The reader's contains rejects arrays that the writer allows."));
        }
    }

    private boolean impliesContains(JsonNode reader, JsonNode writer) {
        return writer.has("contains")
                && accepts(reader.get("contains"), writer.get("contains"))
                && writer.path("minContains").asDouble(1) >= reader.path("minContains").asDouble(1)
                && (!reader.has("maxContains")
                        || (writer.path("maxContains").asDouble(Double.MAX_VALUE)
                                        <= reader.get("maxContains").asDouble()
                                && isAcceptedBy(reader.get("contains"), writer.get("contains"))));
    }

    private void compareConditions(
            JsonNode reader, JsonConstraints writer, List<Incompatibility> problems) {
        if (reader.has("oneOf")
                && writer.all("oneOf").findAny().isEmpty()
                && writer.all("anyOf").anyMatch(each -> each.size() > 1)) {
            var types =
                    reader.get("oneOf")
                            .valueStream()
                            .flatMap(each ->
                                    readers
                                            .constraints(JsonConstraints.NONE, List.of(each))
                                            .types()
                                            .stream())
                            .filter(writer.types()::contains)
                            .toList();
            if (Set.copyOf(types).size() < types.size()) {
                problems.add(
                        problem(
                                "A value of the writer's anyOf may match several branches of the reader's oneOf."));
            }
        }
        if (reader.has("not")
                && writer.all("not").noneMatch(each -> isAcceptedBy(reader.get("not"), each))) {
            problems.add(problem("The reader's not excludes values that the writer allows."));
        }
        if (reader.has("if")
                && writer.keywords().stream().noneMatch(each -> impliesCondition(reader, each))) {
            problems.add(
                    problem(
                            "The reader's if, then and else reject values that the writer allows. The condition must stay."));
        }
    }

    private boolean impliesCondition(JsonNode reader, JsonNode writer) {
        return writer.has("if")
                && accepts(reader.get("if"), writer.get("if"))
                && isAcceptedBy(reader.get("if"), writer.get("if"))
                && Stream.of("then", "else")
                        .filter(reader::has)
                        .allMatch(branch ->
                                accepts(
                                        reader.get(branch),
                                        writer.has(branch)
                                                ? writer.get(branch)
                                                : BooleanNode.TRUE));
    }

    private static void addWithin(
            String location, List<Incompatibility> found, List<Incompatibility> problems) {
        found.forEach(each ->
                problems.add(
                        new Incompatibility(
                                Incompatibility.within(location, each.location()), each.rule())));
    }

    private static Incompatibility problem(String rule) {
        return new Incompatibility("", rule);
    }
}
