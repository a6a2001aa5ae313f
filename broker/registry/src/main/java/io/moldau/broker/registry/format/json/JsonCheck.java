package io.moldau.broker.registry.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.moldau.broker.registry.format.CheckLimitException;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Checks that every value that is valid for a writer's JSON Schema is valid for a reader's.
///
/// It compares keywords, so it rejects some schemas that are compatible. As in Confluent's
/// registry, it accepts three changes after which validation can fail: a required property that has
/// a default, a new branch of `oneOf` that overlaps another, and a change of `format`.
///
/// A part of the reader that the writer has too is not compared. A pair of schemas that is met
/// again while it is being compared is assumed to be compatible. If that comparison then fails, the
/// results that may depend on the assumption are forgotten.
@NullMarked
final class JsonCheck {
    private static final int DEPTH_MAX = 250;
    private static final int PAIRS_MAX = 200_000;
    private static final int ENTRY_BYTES = 100;

    /// The results of a check, for both directions: `not` and `if` exchange reader and writer.
    private static final class Results {
        final LinkedHashSet<String> assumed = new LinkedHashSet<>();
        final Map<String, List<Incompatibility>> failed = new HashMap<>();
        int depth;
    }

    /// The branches of a reader's choice.
    private static final class Branches {
        final JsonEquivalence.Index index;

        /// The last match, since two versions mostly have their branches in one order.
        int next;

        Branches(JsonEquivalence.Index index) {
            this.index = index;
        }
    }

    private final JsonMembers readers;
    private final JsonMembers writers;
    private final JsonEquivalence equivalence;
    private final Deadline deadline;
    private final JsonObjectCheck objects;
    private final Results results;
    private final IdentityHashMap<JsonNode, Branches> branches = new IdentityHashMap<>();
    private final boolean isReversed;
    private @Nullable JsonCheck reversed;

    /// @param isLenient whether properties may be added to an open object, and removed from a
    ///   closed one
    JsonCheck(JsonReferences reader, JsonReferences writer, boolean isLenient, Deadline deadline) {
        var patterns = new JsonPatterns(deadline);
        this.readers = new JsonMembers(reader, patterns, deadline, true);
        this.writers = new JsonMembers(writer, patterns, deadline, false);
        this.equivalence = new JsonEquivalence(reader, writer, deadline);
        this.deadline = deadline;
        this.objects =
                new JsonObjectCheck(
                        this::compare, readers, writers, equivalence, isLenient, deadline);
        this.results = new Results();
        this.isReversed = false;
    }

    private JsonCheck(JsonCheck forward) {
        this.readers = forward.writers.inOtherRole();
        this.writers = forward.readers.inOtherRole();
        this.equivalence = forward.equivalence;
        this.deadline = forward.deadline;
        this.objects =
                new JsonObjectCheck(
                        this::compare,
                        readers,
                        writers,
                        equivalence,
                        forward.objects.isLenient(),
                        deadline);
        this.results = forward.results;
        this.isReversed = true;
        this.reversed = forward;
    }

    List<Incompatibility> run(JsonNode reader, JsonNode writer) {
        try {
            return compare(List.of(reader), List.of(writer)).stream()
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
        if (reader.size() == 1
                && writer.stream()
                        .anyMatch(each -> equivalence.areEqual(reader.getFirst(), each))) {
            return List.of();
        }
        return compare(
                readers.constraints(JsonConstraints.NONE, reader),
                writers.constraints(JsonConstraints.NONE, writer));
    }

    private boolean accepts(JsonNode reader, JsonNode writer) {
        return compare(List.of(reader), List.of(writer)).isEmpty();
    }

    private boolean isAcceptedBy(JsonNode reader, JsonNode writer) {
        if (reversed == null) {
            reversed = new JsonCheck(this);
        }
        return reversed.accepts(/* reader= */ writer, /* writer= */ reader);
    }

    private List<Incompatibility> compare(JsonConstraints reader, JsonConstraints writer) {
        deadline.step();
        if (writer.types().isEmpty() || reader.equals(JsonConstraints.NONE)) {
            return List.of();
        }
        var key = new StringBuilder(isReversed ? "<" : ">");
        reader.appendKey(key, equivalence::idOf);
        writer.appendKey(key, equivalence::idOf);
        var pair = key.toString();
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
        long listBytes = (long) ENTRY_BYTES * (reader.size() + writer.size());
        deadline.hold(listBytes + ENTRY_BYTES + pair.length());
        var problems = compareNew(withoutPartsOf(writer, reader), writer);
        deadline.release(listBytes);
        results.depth--;
        if (!problems.isEmpty()) {
            while (results.assumed.size() > assumedBefore + 1) {
                deadline.release(ENTRY_BYTES + results.assumed.removeLast().length());
            }
            results.assumed.removeLast();
            problems.forEach(each ->
                    deadline.hold(
                            ENTRY_BYTES + 2L * each.location().length() + each.rule().length()));
            results.failed.put(pair, problems);
        }
        return problems;
    }

    private JsonConstraints withoutPartsOf(JsonConstraints writer, JsonConstraints reader) {
        var written = equivalence.new Index();
        for (var schema : writer.keywords()) {
            written.add(schema);
            JsonKeywords.CHOICES.stream()
                    .filter(schema::has)
                    .map(schema::get)
                    .forEach(written::add);
        }
        return new JsonConstraints(
                reader.keywords().stream().filter(each -> !written.contains(each)).toList(),
                reader.choices().stream().filter(each -> !written.contains(each)).toList(),
                reader.types());
    }

    /// The combinations of the writer's branches are exponential in number, and most parts of a
    /// reader depend on none of its choices, or on one.
    private List<Incompatibility> compareNew(JsonConstraints reader, JsonConstraints writer) {
        // Without its branches, the writer would seem to lack their properties, which is then no
        // problem.
        for (int i = 0;
                objects.isLenient() && reader.size() > 0 && i < writer.choices().size();
                i++) {
            if (writers.hasMembers(writer.choices().get(i))) {
                var choices = new ArrayList<>(writer.choices());
                Collections.swap(choices, 0, i);
                return compareEachBranch(reader, writer.withChoices(choices));
            }
        }
        var unproven = new ArrayList<JsonConstraints>();
        try (var guarantees =
                new JsonGuarantees(writer.withChoices(List.of()), writers, deadline)) {
            var bounds = new JsonBounds(guarantees, deadline);
            if (writer.choices().isEmpty()) {
                return compareKeywords(reader, guarantees, bounds);
            }
            for (var part : reader.split()) {
                if (!compareKeywords(part, guarantees, bounds).isEmpty()) {
                    unproven.add(part);
                }
            }
        }
        if (writer.choices().size() == 1 && !unproven.isEmpty()) {
            return compareEachBranch(reader, writer);
        }
        for (var part : unproven) {
            var problems = compareCombinations(part, writer);
            if (!problems.isEmpty()) {
                return problems;
            }
        }
        return List.of();
    }

    private List<Incompatibility> compareCombinations(
            JsonConstraints reader, JsonConstraints writer) {
        // If there is a problem, all first or all last branches mostly have it.
        for (boolean isFirst : List.of(true, false)) {
            var taken =
                    writer.choices().stream()
                            .map(each -> each.get(isFirst ? 0 : each.size() - 1))
                            .toList();
            var problems =
                    compare(reader, writers.constraints(writer.withChoices(List.of()), taken));
            if (!problems.isEmpty()) {
                return problems;
            }
        }
        for (var choice : writer.choices()) {
            if (compareEachBranch(reader, writer.withChoices(List.of(choice))).isEmpty()) {
                return List.of();
            }
        }
        return compareEachBranch(reader, writer);
    }

    /// Returns the problems of the first branch of the writer's first choice that has any.
    private List<Incompatibility> compareEachBranch(
            JsonConstraints reader, JsonConstraints writer) {
        var rest = writer.withChoices(writer.choices().subList(1, writer.choices().size()));
        for (var branch : writer.choices().getFirst()) {
            var problems = compare(reader, writers.constraints(rest, List.of(branch)));
            if (!problems.isEmpty()) {
                return problems;
            }
        }
        return List.of();
    }

    private List<Incompatibility> compareKeywords(
            JsonConstraints reader, JsonGuarantees writer, JsonBounds bounds) {
        var problems = new JsonProblems();
        if (!reader.types().containsAll(writer.types())) {
            problems.add(typeRule(reader.types(), writer.types()));
            return problems.toList();
        }
        for (var keywords : reader.keywords()) {
            deadline.step(10);
            bounds.violations(keywords).forEach(problems::add);
            if (writer.types().contains("object")) {
                objects.compare(keywords, writer, problems);
            }
            if (writer.types().contains("array")) {
                compareArrays(keywords, writer, problems);
            }
            compareConditions(keywords, writer, problems);
            if (problems.isFull()) {
                return problems.toList();
            }
        }
        for (var choice : reader.choices()) {
            for (var type : new TreeSet<>(writer.types())) {
                problems.addWithin("", compareBranches(choice, writer.constraints().only(type)));
            }
        }
        return problems.toList();
    }

    private static String typeRule(Set<String> reader, Set<String> writer) {
        if (reader.isEmpty()) {
            return "The reader allows no value here, but the writer does.";
        }
        var missing = new TreeSet<>(writer);
        missing.removeAll(reader);
        return "The writer allows %s, and the reader does not."
                .formatted(String.join(", ", missing));
    }

    /// If only one branch has the writer's type, its problems are the most useful result.
    private List<Incompatibility> compareBranches(JsonNode choice, JsonConstraints writer) {
        var known =
                branches.computeIfAbsent(
                        choice,
                        _ -> {
                            deadline.hold((long) ENTRY_BYTES * (2 + choice.size()));
                            var index = equivalence.new Index();
                            choice.forEach(each -> index.add(readers.replacementOf(each)));
                            return new Branches(index);
                        });
        if (writer.keywords().stream().anyMatch(known.index::contains)) {
            return List.of();
        }
        List<Incompatibility> failure = List.of();
        int failures = 0;
        for (int i = 0, start = known.next; i < choice.size(); i++) {
            int position = (start + i) % choice.size();
            var branch = readers.constraints(JsonConstraints.NONE, List.of(choice.get(position)));
            if (branch.types().containsAll(writer.types())) {
                failure = compare(branch, writer);
                failures++;
                if (failure.isEmpty()) {
                    known.next = position;
                    return failure;
                }
            }
        }
        return failures == 1
                ? failure
                : List.of(
                        new Incompatibility(
                                "",
                                "No branch of the reader's anyOf or oneOf accepts the writer's %s."
                                        .formatted(writer.types().iterator().next())));
    }

    private void compareArrays(JsonNode reader, JsonGuarantees writer, JsonProblems problems) {
        var keywords = List.of("items", "prefixItems", "unevaluatedItems");
        if (keywords.stream().anyMatch(reader::has)) {
            var schemas = keywords.stream().flatMap(writer::having).toList();
            int length =
                    Stream.concat(Stream.of(reader), schemas.stream())
                            .mapToInt(each -> JsonMembers.tuple(each).size())
                            .max()
                            .orElse(0);
            for (int i = 0; i <= length && !problems.isFull(); i++) {
                int index = i;
                var written = schemas.stream().map(each -> writers.ofItem(each, index)).toList();
                problems.addWithin(
                        i < length ? "[" + i + "]" : "[]",
                        compare(List.of(readers.ofItem(reader, i)), written));
            }
        }
        if (reader.has("contains")
                && writer.having("contains").noneMatch(each -> impliesContains(reader, each))) {
            problems.add("The reader's contains rejects arrays that the writer allows.");
        }
    }

    private boolean impliesContains(JsonNode reader, JsonNode writer) {
        return accepts(reader.get("contains"), writer.get("contains"))
                && writer.path("minContains").asDouble(1) >= reader.path("minContains").asDouble(1)
                && (!reader.has("maxContains")
                        || (writer.path("maxContains").asDouble(Double.MAX_VALUE)
                                        <= reader.get("maxContains").asDouble()
                                && isAcceptedBy(reader.get("contains"), writer.get("contains"))));
    }

    private void compareConditions(JsonNode reader, JsonGuarantees writer, JsonProblems problems) {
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
                        "A value of the writer's anyOf may match several branches of the reader's oneOf.");
            }
        }
        if (reader.has("not")
                && writer.all("not").noneMatch(each -> isAcceptedBy(reader.get("not"), each))) {
            problems.add("The reader's not excludes values that the writer allows.");
        }
        if (reader.has("if")
                && writer.having("if").noneMatch(each -> impliesCondition(reader, each))) {
            problems.add(
                    "The reader's if, then and else reject values that the writer allows. The condition must stay.");
        }
    }

    private boolean impliesCondition(JsonNode reader, JsonNode writer) {
        return accepts(reader.get("if"), writer.get("if"))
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
}
