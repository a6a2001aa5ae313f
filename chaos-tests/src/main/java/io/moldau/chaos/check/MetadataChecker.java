package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.TopicOperation.Answer;
import io.moldau.chaos.check.TopicOperation.Ask;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks that topic admin operations are linearizable: for each topic, some order of the requests
/// must explain every response.
///
/// ```
/// {… :type :invoke, :f :create-topic, :value ["meta-3" 2]}
/// {… :type :ok, :f :create-topic, :value ["meta-3" 2]}
/// {… :type :fail, :f :create-partitions, :value ["meta-3" 2], :error "not-more"}
/// {… :type :ok, :f :describe-topic, :value ["meta-3" nil]}
/// {… :type :info, :f :delete-topic, :value ["meta-3"]}
/// ```
///
/// The errors `exists`, `absent` and `not-more` reveal the state of the topic. Operations that
/// failed with any other error are ignored.
public final class MetadataChecker {
    private static final int LINES_MAX = 24;

    private final Findings findings = new Findings();
    private final Outcomes outcomes = new Outcomes(findings);
    private final Map<String, List<TopicOperation>> byTopic = new TreeMap<>();
    private final Map<Integer, Operation> open = new HashMap<>();
    private final List<Anomaly> anomalies = new ArrayList<>();
    private Map<String, Map<String, Long>> operations = Map.of();

    public void on(Operation op) {
        if (!op.isClient()) {
            return;
        }
        var began = outcomes.follow(op);
        if (began == null) {
            return;
        }
        if (op.type() == Stage.INVOKE) {
            open.put(op.process(), op);
        } else {
            open.remove(op.process());
            note(began, op);
        }
    }

    private void note(Operation began, Operation ended) {
        var answer = answer(ended);
        if (answer == null) {
            return; // The error does not reveal the state of the topic.
        }
        boolean known = answer != Answer.UNKNOWN;
        boolean told = known && began.f().equals("describe-topic");
        byTopic.computeIfAbsent(name(began), _ -> new ArrayList<>())
                .add(
                        new TopicOperation(
                                ask(began),
                                answer,
                                partitions(told ? ended : began),
                                began.timeNanos(),
                                known ? ended.timeNanos() : Long.MAX_VALUE,
                                List.of(began.toString(), ended.toString())));
    }

    private static Ask ask(Operation op) {
        return switch (op.f()) {
            case "create-topic" -> Ask.CREATE;
            case "delete-topic" -> Ask.DELETE;
            case "create-partitions" -> Ask.GROW;
            case "describe-topic" -> Ask.DESCRIBE;
            default -> throw unknown(op);
        };
    }

    private static @Nullable Answer answer(Operation ended) {
        return switch (ended.type()) {
            case OK -> Answer.DONE;
            case INFO -> Answer.UNKNOWN;
            case FAIL ->
                    switch (ended.notes().error()) {
                        case "exists" -> Answer.EXISTS;
                        case "absent" -> Answer.ABSENT;
                        case "not-more" -> Answer.NOT_MORE;
                        default -> null;
                    };
            case INVOKE -> throw unknown(ended);
        };
    }

    private static String name(Operation op) {
        if (part(op, 0) instanceof String name) {
            return name;
        }
        throw unknown(op);
    }

    private static int partitions(Operation op) {
        return part(op, 1) instanceof Long partitions ? Math.toIntExact(partitions) : 0;
    }

    private static @Nullable Object part(Operation op, int place) {
        return op.value() instanceof Value.Other(List<?> parts) && parts.size() > place
                ? parts.get(place)
                : null;
    }

    private static IllegalArgumentException unknown(Operation op) {
        return new IllegalArgumentException("not a topic operation: " + op);
    }

    /// Checks every topic. Must be called once, after the last operation.
    public void end() {
        open.values().forEach(this::noteUnended);
        byTopic.forEach(this::judge);
        operations = outcomes.counts();
    }

    private void noteUnended(Operation began) {
        byTopic.computeIfAbsent(name(began), _ -> new ArrayList<>())
                .add(
                        new TopicOperation(
                                ask(began),
                                Answer.UNKNOWN,
                                partitions(began),
                                began.timeNanos(),
                                Long.MAX_VALUE,
                                List.of(began.toString())));
    }

    private void judge(String topic, List<TopicOperation> asked) {
        switch (new Linearization(asked).find()) {
            case POSSIBLE -> {
                // No anomaly.
            }
            case IMPOSSIBLE ->
                    add(
                            Kind.NOT_LINEARIZABLE,
                            "no order of the %s operations on topic %s explains their responses"
                                    .formatted(asked.size(), topic),
                            asked);
            case UNDECIDED ->
                    add(
                            Kind.MALFORMED_HISTORY,
                            "cannot check topic %s: too many concurrent operations".formatted(topic),
                            asked);
        }
    }

    private void add(Kind kind, String detail, List<TopicOperation> asked) {
        if (findings.keeps(kind)) {
            var lines = asked.stream().flatMap(op -> op.lines().stream()).limit(LINES_MAX).toList();
            anomalies.add(new Anomaly(kind, -1, detail, lines));
        }
        findings.count(kind);
    }

    /// Returns the anomalies with their excerpts.
    public List<Anomaly> anomalies() {
        var all = new ArrayList<>(anomalies);
        findings.kept()
                .forEach(finding ->
                        all.add(
                                new Anomaly(
                                        finding.kind(),
                                        finding.index(),
                                        finding.detail(),
                                        List.of())));
        return all;
    }

    /// Returns the number of anomalies by the label of their kind.
    public Map<String, Long> counts() {
        return findings.counts();
    }

    /// Returns the number of operations by `:f` and then by outcome.
    public Map<String, Map<String, Long>> operations() {
        return operations;
    }
}
