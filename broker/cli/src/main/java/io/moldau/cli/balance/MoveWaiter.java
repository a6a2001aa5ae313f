package io.moldau.cli.balance;

import io.moldau.broker.text.NameLists;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.OfflinePartitions;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.text.Words;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.balancer.BalancerStatus;
import io.moldau.metadata.balancer.BalancerStatus.Blocked;
import io.moldau.metadata.balancer.BalancerStatus.NodeState;
import io.moldau.metadata.balancer.BalancerStatus.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/// Waits for moves, and shows their progress or what they are waiting for. A wait fails if only
/// moves remain that are not possible, and names their partitions.
public record MoveWaiter(BalancerClient balancer, CliSession session) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /// A partition has no leader during an election, and a node is offline while it restarts.
    private static final Duration BLOCKED_TIMEOUT = Duration.ofSeconds(3);

    private static final int LISTED_CAUSES_MAX = 5;

    sealed interface Check {
        record Done() implements Check {}

        record Pending(String progress) implements Check {}

        record Impossible(String message) implements Check {}
    }

    /// Waits until a node that is being drained has no replicas.
    public void awaitDrained(int nodeId) throws Exception {
        await(() -> checkDrain(balancer.status(false), nodeId));
    }

    /// Waits until a node that is being drained has no replicas that can be moved.
    ///
    /// @return the partitions that remain on the node with their causes, or empty if there are none
    public Optional<String> awaitPossibleMoves(int nodeId) throws Exception {
        return awaitEnd(() -> checkDrain(balancer.status(false), nodeId)).isEmpty()
                ? Optional.empty()
                : Optional.of(causes(balancer.status(false), move -> move.nodeId() == nodeId));
    }

    static Check checkDrain(BalancerStatus status, int nodeId) {
        var node = status.nodes().stream().filter(other -> other.nodeId() == nodeId).findFirst();
        int replicas = node.map(found -> found.current().replicas()).orElse(0);
        if (replicas == 0) {
            return new Check.Done();
        }
        if (node.get().state() != NodeState.DRAINING) {
            throw CliException.failure("The drain of node %s was cancelled.".formatted(nodeId));
        }
        failIfPaused(status, "the drain of node " + nodeId);
        if (node.get().blockedReplicas() < replicas) {
            return pending(Words.count(replicas, "replica") + " to move", status);
        }
        boolean hasNoLeader =
                status.blocked().stream()
                        .anyMatch(move -> move.nodeId() == nodeId && move.hasNoLeader());
        return new Check.Impossible(
                "%s of node %s cannot be moved. %s %sThe node remains excluded from placement until 'moldau nodes drain %s --undo'."
                        .formatted(
                                Words.count(replicas, "replica"),
                                nodeId,
                                causes(status, move -> move.nodeId() == nodeId),
                                hasNoLeader
                                        ? "Start the node, delete the topics, or add --accept-data-loss to continue without their records. "
                                        : "",
                                nodeId));
    }

    /// Throws instead of returning [Check.Impossible], after which a forced removal would continue
    /// without moving the replicas.
    private static void failIfPaused(BalancerStatus status, String request) {
        if (status.state() == State.PAUSED
                && status.running().stream().noneMatch(move -> move.reason().isRequested())) {
            throw CliException.failure(
                    "The balancer is paused, so %s cannot proceed. The request is stored: run 'moldau balance resume', then repeat this command."
                            .formatted(request));
        }
    }

    /// Waits until a topic has its requested replication factor.
    public void awaitReplicationFactor(String topic) throws Exception {
        await(() -> checkReplicationFactor(balancer.status(false), topic));
    }

    static Check checkReplicationFactor(BalancerStatus status, String topic) {
        if (!status.resizingTopics().contains(topic)) {
            return new Check.Done();
        }
        failIfPaused(status, "the change of the replication factor of " + topic);
        Predicate<Blocked> isOfTopic =
                move ->
                        move.topic().equals(topic)
                                && move.reason() == MoveReason.REPLICATION_FACTOR;
        return status.state() == State.WAITING && status.blocked().stream().anyMatch(isOfTopic)
                ? new Check.Impossible(
                        "The replication factor cannot be reached now. %s The cluster continues when that is possible."
                                .formatted(causes(status, isOfTopic)))
                : new Check.Pending(ProgressText.of(status));
    }

    /// Waits until the balancer has nothing to do, or cannot continue without an operator.
    void awaitIdle() throws Exception {
        await(() -> {
            var status = balancer.status(false);
            int moves = status.progress().runningMoves() + status.progress().plannedMoves();
            return switch (status.state()) {
                case MOVING -> pending(Words.count(moves, "move"), status);
                case PLANNING, WAITING ->
                        status.blocked().isEmpty()
                                ? new Check.Pending(status.detail())
                                : new Check.Impossible(
                                        "Some replicas cannot be moved. "
                                                + causes(status, _ -> true));
                case PAUSED ->
                        moves > 0 ? pending(Words.count(moves, "move"), status) : new Check.Done();
                case BALANCED, DISABLED, UNAVAILABLE -> new Check.Done();
            };
        });
    }

    /// Waits for reassignments that were started with Kafka's API. This works without the balancer.
    public void awaitReassignments(Admin admin, Set<TopicPartition> partitions) throws Exception {
        await(() -> checkReassignments(admin, partitions));
    }

    private Check checkReassignments(Admin admin, Set<TopicPartition> partitions) throws Exception {
        var running = admin.listPartitionReassignments(partitions).reassignments().get();
        if (running.isEmpty()) {
            return new Check.Done();
        }
        var names =
                running.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        var topics = admin.describeTopics(names).allTopicNames().get();
        var sorted =
                running.keySet().stream().sorted(Comparator.comparing(Object::toString)).toList();
        var offline = OfflinePartitions.ofTopics(topics.values());
        var leaderless = sorted.stream().filter(offline::contains).map(Object::toString).toList();
        if (leaderless.size() == running.size()) {
            return new Check.Impossible(
                    "No replica of %s is available to copy from. The reassignment continues when one returns. For the cause, see 'moldau cluster health'."
                            .formatted(NameLists.abbreviate(leaderless)));
        }
        var subject = Words.count(running.size(), "partition") + " to move";
        for (var name : sorted) {
            for (var replica :
                    topics.get(name.topic()).partitions().get(name.partition()).replicas()) {
                if (replica.isEmpty()
                        && running.get(name).addingReplicas().contains(replica.id())) {
                    return new Check.Pending(
                            "%s: %s is waiting for node %s, which is offline. Start it, or run 'moldau partitions move %s %s --cancel'."
                                    .formatted(
                                            subject,
                                            name,
                                            replica.id(),
                                            name.topic(),
                                            name.partition()));
                }
            }
        }
        var status = balancer.findStatus();
        return status.isPresent()
                ? pending(subject, status.get())
                : new Check.Pending(
                        "%s: %s is waiting for the nodes %s to catch up."
                                .formatted(
                                        subject,
                                        sorted.getFirst(),
                                        running.get(sorted.getFirst()).addingReplicas()));
    }

    private static Check pending(String subject, BalancerStatus status) {
        return new Check.Pending(subject + ": " + ProgressText.of(status));
    }

    /// Returns a sentence for each cause, with the partitions that have it.
    private static String causes(BalancerStatus status, Predicate<Blocked> filter) {
        var byCause = new LinkedHashMap<String, List<String>>();
        for (var move : status.blocked().stream().filter(filter).toList()) {
            byCause.computeIfAbsent(move.cause(), _ -> new ArrayList<>())
                    .add(move.topic() + "-" + move.partition());
        }
        return byCause.entrySet().stream()
                .limit(LISTED_CAUSES_MAX)
                .map(entry -> NameLists.abbreviate(entry.getValue()) + ": " + entry.getKey() + ".")
                .collect(Collectors.joining(" "));
    }

    private void await(Callable<Check> check) throws Exception {
        var impossible = awaitEnd(check);
        if (impossible.isPresent()) {
            throw CliException.failure(impossible.get());
        }
    }

    /// Returns the reason if the wait ends because the remaining moves are not possible.
    private Optional<String> awaitEnd(Callable<Check> check) throws Exception {
        var line = new ProgressLine(session);
        long possibleAtNanos = System.nanoTime();
        try {
            while (true) {
                switch (check.call()) {
                    case Check.Done() -> {
                        return Optional.empty();
                    }
                    case Check.Pending(var progress) -> {
                        possibleAtNanos = System.nanoTime();
                        line.show(progress);
                    }
                    case Check.Impossible(var message) -> {
                        if (System.nanoTime() - possibleAtNanos > BLOCKED_TIMEOUT.toNanos()) {
                            return Optional.of(message);
                        }
                    }
                }
                Thread.sleep(POLL_INTERVAL);
            }
        } finally {
            line.clear();
        }
    }
}
