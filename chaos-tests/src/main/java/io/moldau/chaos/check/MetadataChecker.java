package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.TopicOperation.Request;
import io.moldau.chaos.check.TopicOperation.Response;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationValue;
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
    private final OperationTracker operationTracker = new OperationTracker(findings);
    private final Map<String, List<TopicOperation>> byTopic = new TreeMap<>();
    private final Map<Integer, Operation> inFlight = new HashMap<>();
    private final List<Anomaly> anomalies = new ArrayList<>();
    private Map<String, Map<String, Long>> operations = Map.of();

    public void accept(Operation op) {
        if (!op.isClient()) {
            return;
        }
        var invocation = operationTracker.track(op);
        if (invocation == null) {
            return;
        }
        if (op.type() == Stage.INVOKE) {
            inFlight.put(op.process(), op);
        } else {
            inFlight.remove(op.process());
            addCompleted(invocation, op);
        }
    }

    private void addCompleted(Operation invocation, Operation completion) {
        var response = responseOf(completion);
        if (response == null) {
            return; // The error does not reveal the state of the topic.
        }
        boolean known = response != Response.UNKNOWN;
        boolean described = known && invocation.f().equals("describe-topic");
        byTopic.computeIfAbsent(name(invocation), _ -> new ArrayList<>())
                .add(
                        new TopicOperation(
                                requestOf(invocation),
                                response,
                                partitions(described ? completion : invocation),
                                invocation.timeNanos(),
                                known ? completion.timeNanos() : Long.MAX_VALUE,
                                List.of(invocation.toString(), completion.toString())));
    }

    private static Request requestOf(Operation op) {
        return switch (op.f()) {
            case "create-topic" -> Request.CREATE;
            case "delete-topic" -> Request.DELETE;
            case "create-partitions" -> Request.CREATE_PARTITIONS;
            case "describe-topic" -> Request.DESCRIBE;
            default -> throw invalidOperation(op);
        };
    }

    private static @Nullable Response responseOf(Operation completion) {
        return switch (completion.type()) {
            case OK -> Response.SUCCESS;
            case INFO -> Response.UNKNOWN;
            case FAIL ->
                    switch (completion.annotations().error()) {
                        case "exists" -> Response.EXISTS;
                        case "absent" -> Response.ABSENT;
                        case "not-more" -> Response.INVALID_PARTITIONS;
                        default -> null;
                    };
            case INVOKE -> throw invalidOperation(completion);
        };
    }

    private static String name(Operation op) {
        if (element(op, 0) instanceof String name) {
            return name;
        }
        throw invalidOperation(op);
    }

    private static int partitions(Operation op) {
        return element(op, 1) instanceof Long partitions ? Math.toIntExact(partitions) : 0;
    }

    private static @Nullable Object element(Operation op, int index) {
        return op.value() instanceof OperationValue.Other(List<?> elements)
                        && elements.size() > index
                ? elements.get(index)
                : null;
    }

    private static IllegalArgumentException invalidOperation(Operation op) {
        return new IllegalArgumentException("not a topic operation: " + op);
    }

    /// Checks every topic. Must be called once, after the last operation.
    public void finish() {
        inFlight.values().forEach(this::addIncomplete);
        byTopic.forEach(this::check);
        operations = operationTracker.counts();
    }

    private void addIncomplete(Operation invocation) {
        byTopic.computeIfAbsent(name(invocation), _ -> new ArrayList<>())
                .add(
                        new TopicOperation(
                                requestOf(invocation),
                                Response.UNKNOWN,
                                partitions(invocation),
                                invocation.timeNanos(),
                                Long.MAX_VALUE,
                                List.of(invocation.toString())));
    }

    private void check(String topic, List<TopicOperation> topicOperations) {
        switch (new LinearizabilityChecker(topicOperations).check()) {
            case POSSIBLE -> {
                // No anomaly.
            }
            case IMPOSSIBLE ->
                    add(
                            Kind.NOT_LINEARIZABLE,
                            "no order of the %s operations on topic %s explains their responses"
                                    .formatted(topicOperations.size(), topic),
                            topicOperations);
            case UNDECIDED ->
                    add(
                            Kind.MALFORMED_HISTORY,
                            "cannot check topic %s: too many concurrent operations"
                                    .formatted(topic),
                            topicOperations);
        }
    }

    private void add(Kind kind, String detail, List<TopicOperation> topicOperations) {
        if (findings.wouldRetain(kind)) {
            var lines =
                    topicOperations.stream()
                            .flatMap(op -> op.lines().stream())
                            .limit(LINES_MAX)
                            .toList();
            anomalies.add(new Anomaly(kind, -1, detail, lines));
        }
        findings.count(kind);
    }

    /// Returns the anomalies with their excerpts.
    public List<Anomaly> anomalies() {
        var all = new ArrayList<>(anomalies);
        all.addAll(new ExcerptCollector(findings.retained()).anomalies());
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
