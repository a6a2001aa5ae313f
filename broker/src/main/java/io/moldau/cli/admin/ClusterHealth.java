package io.moldau.cli.admin;

import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.text.Table;
import io.moldau.metadata.MoveReason;
import io.moldau.metadata.balancer.BalancerStatus.Blocked;
import io.moldau.proto.balancer.ImpairmentDescription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/// The problems of a cluster, the most severe first.
record ClusterHealth(List<Problem> problems) {
    private static final int NAMES_MAX = 5;
    private static final String UNDER_REPLICATED = "under-replicated-partitions";

    /// In order of severity.
    enum Status {
        HEALTHY(ExitStatus.OK),
        /// Serves all requests, but has lost redundancy or capacity.
        DEGRADED(ExitStatus.DEGRADED),
        /// Rejects some reads or writes.
        UNAVAILABLE(ExitStatus.UNAVAILABLE);

        final int exitStatus;

        Status(int exitStatus) {
            this.exitStatus = exitStatus;
        }
    }

    /// @param check a stable name for scripts
    record Problem(Status status, String check, int count, String message) {}

    /// @param minIsr `min.insync.replicas` of the topics that have an out-of-sync replica
    /// @param disks the result of [DiskStates#describe]
    static ClusterHealth of(
            ClusterState cluster,
            Map<String, Integer> minIsr,
            Map<Integer, String> disks,
            List<ImpairmentDescription> impairments) {
        var problems = new ArrayList<Problem>();
        add(
                problems,
                Status.UNAVAILABLE,
                "offline-partitions",
                "Partitions without a leader cannot be read or written",
                partitions(cluster, (_, partition) -> isOffline(partition)));
        add(
                problems,
                Status.UNAVAILABLE,
                "under-min-isr-partitions",
                "Partitions under min ISR reject acks=all",
                partitions(
                        cluster,
                        (topic, partition) ->
                                !isOffline(partition)
                                        && isUnderReplicated(partition)
                                        && partition.isr().size()
                                                < minIsr.getOrDefault(topic.name(), 1)));
        add(
                problems,
                Status.DEGRADED,
                "fenced-nodes",
                "Nodes are down or unreachable",
                cluster.allNodes().stream().filter(Node::isFenced).map(Node::idString).toList());
        if (!impairments.isEmpty()) {
            var sentences = impairments.stream().map(ImpairmentDescription::getText).toList();
            var message = String.join(" ", sentences).replaceFirst("\\.$", "");
            problems.add(
                    new Problem(
                            Status.DEGRADED,
                            "impaired-nodes",
                            (int)
                                    impairments.stream()
                                            .map(ImpairmentDescription::getNodeId)
                                            .distinct()
                                            .count(),
                            Table.printable(message)));
        }
        add(
                problems,
                Status.DEGRADED,
                "unresponsive-nodes",
                "Nodes run but do not respond",
                disks.entrySet().stream()
                        .filter(node -> node.getValue().equals(DiskStates.NO_RESPONSE))
                        .map(node -> node.getKey().toString())
                        .toList());
        add(
                problems,
                Status.DEGRADED,
                UNDER_REPLICATED,
                "Partitions have an out-of-sync replica",
                partitions(
                        cluster,
                        (_, partition) -> !isOffline(partition) && isUnderReplicated(partition)));
        add(
                problems,
                Status.DEGRADED,
                "disks",
                "Nodes have a full or failed data directory",
                disks.entrySet().stream()
                        .filter(node -> DiskStates.isProblem(node.getValue()))
                        .map(node -> "%s (%s)".formatted(node.getKey(), node.getValue()))
                        .toList());
        return new ClusterHealth(List.copyOf(problems));
    }

    static ClusterHealth withoutController() {
        return new ClusterHealth(
                List.of(
                        new Problem(
                                Status.UNAVAILABLE,
                                "controller",
                                1,
                                "The metadata quorum does not respond, so no leader can be elected and no offset committed: start a majority of the voters")));
    }

    boolean lacksReplicas() {
        return problems.stream().anyMatch(problem -> problem.check().equals(UNDER_REPLICATED));
    }

    /// Adds a problem for each cause that keeps the balancer from restoring replicas.
    ClusterHealth withBlockedRestores(List<Blocked> blocked) {
        var byCause = new TreeMap<String, List<String>>();
        for (var move : blocked) {
            if (move.reason() == MoveReason.RESTORE) {
                byCause.computeIfAbsent(move.cause(), _ -> new ArrayList<>())
                        .add(move.topic() + "-" + move.partition());
            }
        }
        var all = new ArrayList<>(problems);
        byCause.forEach((cause, names) ->
                add(
                        all,
                        Status.DEGRADED,
                        "blocked-restores",
                        "A replica cannot be restored (%s)".formatted(cause),
                        names));
        return new ClusterHealth(List.copyOf(all));
    }

    Status status() {
        return problems.stream()
                .map(Problem::status)
                .max(Comparator.naturalOrder())
                .orElse(Status.HEALTHY);
    }

    static boolean isUnderReplicated(TopicPartitionInfo partition) {
        return partition.isr().size() < partition.replicas().size();
    }

    private static boolean isOffline(TopicPartitionInfo partition) {
        return partition.leader() == null || partition.leader().id() < 0;
    }

    private static List<String> partitions(
            ClusterState cluster, BiPredicate<TopicDescription, TopicPartitionInfo> matches) {
        return cluster.topics().stream()
                .sorted(
                        Comparator.comparing(TopicDescription::isInternal)
                                .thenComparing(TopicDescription::name))
                .flatMap(topic ->
                        topic.partitions().stream()
                                .filter(partition -> matches.test(topic, partition))
                                .map(partition -> topic.name() + "-" + partition.partition()))
                .toList();
    }

    private static void add(
            List<Problem> problems,
            Status status,
            String check,
            String description,
            List<String> names) {
        if (names.isEmpty()) {
            return;
        }
        var first = names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "));
        var more =
                names.size() > NAMES_MAX ? " and %s more".formatted(names.size() - NAMES_MAX) : "";
        problems.add(new Problem(status, check, names.size(), description + ": " + first + more));
    }
}
