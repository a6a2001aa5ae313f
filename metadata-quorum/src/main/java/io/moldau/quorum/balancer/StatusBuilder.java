package io.moldau.quorum.balancer;

import static io.moldau.metadata.balancer.BalancerStatus.LISTED_MAX;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.balancer.BalancerStatus;
import io.moldau.metadata.balancer.BalancerStatus.Load;
import io.moldau.metadata.balancer.BalancerStatus.Move;
import io.moldau.metadata.balancer.BalancerStatus.Node;
import io.moldau.metadata.balancer.BalancerStatus.NodeState;
import io.moldau.metadata.balancer.BalancerStatus.Progress;
import io.moldau.metadata.balancer.BalancerStatus.State;
import io.moldau.quorum.balancer.plan.AwaitedLog;
import io.moldau.quorum.balancer.plan.LastTrashedCopies;
import io.moldau.quorum.balancer.plan.Plan;
import io.moldau.quorum.balancer.plan.Plan.Hold;
import io.moldau.quorum.balancer.plan.Plan.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Describes the balancer's state for operators.
record StatusBuilder(
        ClusterImage image,
        BalancerSettings settings,
        NodeHistory history,
        LoadReports reports,
        RunningMoves running,
        MoveTotals totals,
        long nowMs) {

    /// The time after which the measured rate is a better estimate than the throttle.
    private static final long RATE_SAMPLE_MS = 5_000;

    /// @param steps the plan's steps that have not started
    /// @param isCurrent false if a new plan is about to replace `plan`
    BalancerStatus build(@Nullable Plan plan, List<Step> steps, boolean isCurrent) {
        var known = Objects.requireNonNullElse(plan, Plan.EMPTY);
        var state = state(known, steps, isCurrent);
        return build(state, detail(state, known), known, steps);
    }

    /// Returns `actual` with the moves of another plan.
    BalancerStatus preview(BalancerStatus actual, Plan plan) {
        return build(actual.state(), actual.detail(), plan, plan.steps());
    }

    private BalancerStatus build(State state, String detail, Plan plan, List<Step> steps) {
        var moves =
                running.all().stream()
                        .filter(move -> image.topic(move.id.topicId()) != null)
                        .sorted(Comparator.comparingLong(move -> move.progressedAtMs))
                        .limit(LISTED_MAX);
        var planned = steps.stream().filter(step -> image.topic(step.id().topicId()) != null);
        return new BalancerStatus(
                state,
                detail,
                progress(plan, steps),
                nodes(plan, !steps.isEmpty() || !running.isEmpty()),
                moves.map(this::describe).toList(),
                planned.limit(LISTED_MAX).map(this::describe).toList(),
                plan.blocked().stream().limit(LISTED_MAX).toList(),
                reports.all().values().stream()
                        .flatMap(load -> load.logDirMoves().stream())
                        .limit(LISTED_MAX)
                        .toList(),
                image.balancer().replicationFactors().keySet().stream()
                        .map(image::topicName)
                        .filter(Objects::nonNull)
                        .sorted()
                        .toList());
    }

    private State state(Plan plan, List<Step> steps, boolean isCurrent) {
        if (image.balancer().paused()) {
            return State.PAUSED;
        }
        if (!running.isEmpty() || !steps.isEmpty()) {
            return State.MOVING;
        }
        if (!isCurrent) {
            return State.PLANNING;
        }
        if (!plan.holds().isEmpty() || !plan.blocked().isEmpty()) {
            return State.WAITING;
        }
        return settings.isEnabled(image) ? State.BALANCED : State.DISABLED;
    }

    private String detail(State state, Plan plan) {
        var sentences = new ArrayList<String>();
        switch (state) {
            case PAUSED -> sentences.add("No move starts until 'moldau balance resume' is run.");
            case PLANNING -> sentences.add("The balancer is collecting the sizes of the replicas.");
            case DISABLED ->
                    sentences.add(
                            "Only requested moves are made. To enable the balancer, set"
                                    + " balancer.enable=true for the cluster.");
            case BALANCED -> sentences.add(describeBalance(plan));
            case MOVING, WAITING, UNAVAILABLE -> {}
        }
        plan.holds().forEach(hold -> sentences.add(describe(hold)));
        if (!plan.blocked().isEmpty()) {
            sentences.add(
                    "Necessary moves that are not possible: %s.".formatted(plan.blocked().size()));
        }
        return String.join(" ", sentences);
    }

    private String describeBalance(Plan plan) {
        if (image.brokers().size() < 2) {
            return "The cluster has one broker.";
        }
        return plan.imbalances().isEmpty()
                ? "All nodes are within the tolerance." + describeOtherLeaders()
                : ("No move improves %s: the remaining partitions are too large, pinned, not in"
                                + " sync or were just moved, or racks or disk space restrict them.")
                        .formatted(String.join(" or ", plan.imbalances()));
    }

    /// The plan counts the preferred leaders, while the table of nodes shows the present ones.
    private String describeOtherLeaders() {
        long count =
                image.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(partition -> partition.leader() != partition.replicas().getFirst())
                        .count();
        return count == 0
                ? ""
                : " That counts the preferred leaders. Partitions with another leader: %s. To change that now, run 'moldau partitions elect'."
                        .formatted(count);
    }

    private String describe(Hold hold) {
        return switch (hold) {
            case Hold.Outage(var nodeIds, var tooMany) when tooMany ->
                    "%s offline. That is too many to restore their replicas automatically: start them, or drain them."
                            .formatted(subject(nodeIds));
            case Hold.Outage(var nodeIds, _) -> {
                long offlineMs =
                        nodeIds.stream()
                                .mapToLong(id ->
                                        image.node(id) == null
                                                ? nowMs - history.membersChangedAtMs()
                                                : history.offlineMs(id, nowMs))
                                .max()
                                .orElse(0);
                long leftMs = settings.restoreAfterMs() - Math.max(0, offlineMs);
                yield "%s offline, so the load is not evened out.".formatted(subject(nodeIds))
                        + describeRestoration(nodeIds, leftMs);
            }
            case Hold.Impaired(var nodeIds) ->
                    "%s stalled or slow, so the load is not evened out."
                            .formatted(subject(nodeIds));
            case Hold.FailedDirectories(var nodeIds) ->
                    "%s missing a log directory, so the load is not evened out. Its replicas are restored %s after the failure."
                            .formatted(subject(nodeIds), duration(settings.restoreAfterMs()));
            case Hold.Upgrade() ->
                    "The nodes run different versions, so the load is not evened out.";
            case Hold.MissingReports(var nodeIds) ->
                    "%s not reporting replica sizes, so the load is not evened out."
                            .formatted(subject(nodeIds));
            case Hold.RecentChange() ->
                    "The nodes or the controller have changed; the load is evened out in %s."
                            .formatted(
                                    duration(
                                            history.changedAtMs() + settings.intervalMs() - nowMs));
        };
    }

    private String describeRestoration(List<Integer> offline, long leftMs) {
        if (leftMs <= 0) {
            return "";
        }
        var targets =
                image.brokers().stream()
                        .filter(node -> !node.fenced() && !image.balancer().isDraining(node.id()))
                        .map(NodeImage::id)
                        .toList();
        var affected =
                image.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(partition -> !Collections.disjoint(partition.replicas(), offline))
                        .collect(
                                Collectors.partitioningBy(
                                        partition -> partition.replicas().containsAll(targets),
                                        Collectors.counting()));
        long withoutTarget = affected.get(true);
        return (affected.get(false) == 0
                        ? ""
                        : " Replicas are restored on other nodes in %s."
                                .formatted(duration(leftMs)))
                + (withoutTarget == 0
                        ? ""
                        : " %s replicas cannot be restored elsewhere, because every online broker already has their partitions."
                                .formatted(affected.get(false) == 0 ? "The" : "Some"));
    }

    private static String subject(List<Integer> nodeIds) {
        var ids = nodeIds.stream().map(Object::toString).collect(Collectors.joining(", "));
        return nodeIds.size() == 1 ? "Node %s is".formatted(ids) : "Nodes %s are".formatted(ids);
    }

    private static String duration(long ms) {
        long seconds = Math.ceilDiv(Math.max(1, ms), 1000);
        return seconds < 120 ? seconds + " s" : Math.ceilDiv(seconds, 60) + " min";
    }

    private Progress progress(Plan plan, List<Step> steps) {
        long copied = totals.bytesSinceIdle();
        long remaining = steps.stream().mapToLong(Step::bytes).sum();
        for (var move : running.all()) {
            copied += move.copiedBytes;
            remaining += move.totalBytes - move.copiedBytes;
        }
        long elapsedMs = totals.msSinceIdle(nowMs);
        double bytesPerMs =
                elapsedMs < RATE_SAMPLE_MS || running.isEmpty()
                        ? settings.bytesPerSecond() / 1000.0
                        : (double) copied / elapsedMs;
        return new Progress(
                running.all().size(),
                steps.size(),
                plan.blocked().size(),
                copied,
                remaining,
                bytesPerMs > 0 ? (long) (remaining / bytesPerMs) : -1);
    }

    private Move describe(RunningMoves.Move move) {
        var partition = Objects.requireNonNull(image.partition(move.id));
        return new Move(
                nameOf(move.id),
                move.id.partition(),
                move.reason,
                partition.originalReplicas(),
                move.target,
                move.copiedBytes,
                move.totalBytes,
                nowMs - move.progressedAtMs,
                waitingFor(move, partition));
    }

    private String waitingFor(RunningMoves.Move move, PartitionImage partition) {
        if (partition.leader() == PartitionImage.NO_LEADER) {
            return AwaitedLog.describe(nameOf(move.id), partition, image).orElse("a leader");
        }
        for (int nodeId : partition.addingReplicas()) {
            var node = image.node(nodeId);
            var load = reports.all().get(nodeId);
            if (node == null || node.fenced()) {
                return "node %s, which is offline".formatted(nodeId);
            }
            if (node.isImpaired() && !partition.isr().contains(nodeId)) {
                return "node %s, which is impaired".formatted(nodeId);
            }
            if (load != null && load.freeBytes() <= 0 && !partition.isr().contains(nodeId)) {
                return "disk space on node " + nodeId;
            }
        }
        if (move.waitsAtCorruption) {
            return "an intact copy of records that are corrupt on node %s; start the other replicas, or accept the loss with unclean.leader.election.enable=true on the topic"
                    .formatted(partition.leader());
        }
        return partition.reassigning() && partition.isr().containsAll(partition.addingReplicas())
                ? "more target replicas to be in sync"
                : "";
    }

    private Move describe(Step step) {
        return new Move(
                nameOf(step.id()),
                step.id().partition(),
                step.reason(),
                step.source(),
                step.target(),
                0,
                step.bytes(),
                0,
                "");
    }

    private String nameOf(PartitionId id) {
        return Objects.requireNonNull(image.topicName(id.topicId()));
    }

    private List<Node> nodes(Plan plan, boolean isChanging) {
        var replicas = new HashMap<Integer, Integer>();
        var leaders = new HashMap<Integer, Integer>();
        for (var topic : image.topics()) {
            for (var partition : topic.partitions()) {
                leaders.merge(partition.leader(), 1, Integer::sum);
                partition.replicas().forEach(id -> replicas.merge(id, 1, Integer::sum));
            }
        }
        LastTrashedCopies.of(image).forEach(copy -> replicas.merge(copy.nodeId(), 1, Integer::sum));
        var blocked = new HashMap<Integer, Integer>();
        plan.blocked().forEach(move -> blocked.merge(move.nodeId(), 1, Integer::sum));
        Map<Integer, Load> planned = isChanging ? plan.loads() : Map.of();
        var nodes = new ArrayList<Node>();
        for (var node : image.brokers()) {
            int id = node.id();
            var report = reports.all().get(id);
            long bytes =
                    report == null
                            ? 0
                            : report.sizes().values().stream().mapToLong(Long::longValue).sum();
            var current =
                    new Load(replicas.getOrDefault(id, 0), leaders.getOrDefault(id, 0), bytes);
            int usedPercent =
                    report == null || report.capacityBytes() == 0
                            ? -1
                            : (int) (100 - 100.0 * report.freeBytes() / report.capacityBytes());
            nodes.add(
                    new Node(
                            id,
                            stateOf(node),
                            current,
                            planned.getOrDefault(id, current),
                            usedPercent,
                            blocked.getOrDefault(id, 0)));
        }
        nodes.sort(Comparator.comparingInt(Node::nodeId));
        return nodes;
    }

    private NodeState stateOf(NodeImage node) {
        if (image.balancer().drains().containsKey(node.id())) {
            return NodeState.DRAINING;
        }
        if (node.fenced()) {
            return NodeState.OFFLINE;
        }
        var report = reports.all().get(node.id());
        return report != null && report.capacityBytes() == 0
                ? NodeState.CORDONED
                : NodeState.ONLINE;
    }
}
