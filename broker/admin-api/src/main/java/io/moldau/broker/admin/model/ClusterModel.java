package io.moldau.broker.admin.model;

import io.moldau.broker.link.report.LinkCondition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster, its nodes and its background work. A rate or a latency covers the time since the
/// previous request, and is null if there was none in the last minute.
public final class ClusterModel {
    private ClusterModel() {}

    /// @param node the node that responded
    /// @param controller null while the quorum has no leader
    /// @param problems the most severe first
    /// @param lastBackupMs when the last complete backup began; null if there is none
    public record Overview(
            String clusterId,
            int node,
            @Nullable Integer controller,
            int featureLevel,
            long nowMs,
            int topics,
            int partitions,
            int groups,
            List<Problem> problems,
            List<NodeSummary> nodes,
            List<UnavailableNode> unavailableNodes,
            @Nullable Long lastBackupMs) {}

    public enum Severity {
        CRITICAL,
        WARNING
    }

    /// @param kind a [ProblemKind], such as `offline_partitions`
    /// @param node the affected node, if there is one; likewise `topic` and `group`
    /// @param partitions the number of affected partitions
    public record Problem(
            Severity severity,
            String kind,
            String message,
            @Nullable Integer node,
            @Nullable String topic,
            @Nullable String group,
            @Nullable Integer partitions) {
        /// Returns true if another problem of `node` causes this one and already describes it. Only
        /// programs are shown both.
        public boolean isConsequence() {
            return node != null && kind.equals(ProblemKind.UNDER_REPLICATED.id());
        }
    }

    public enum NodeState {
        ACTIVE,
        SHUTTING_DOWN,
        FENCED
    }

    /// @param broker false for a controller-only node
    /// @param listeners such as `PLAINTEXT://host:9092`
    /// @param connections null if the node is unavailable
    public record NodeSummary(
            int id,
            NodeState state,
            boolean broker,
            boolean voter,
            @Nullable String rack,
            List<String> listeners,
            int replicas,
            int leaders,
            @Nullable Integer connections,
            List<Disk> disks,
            @Nullable Traffic traffic) {}

    /// @param full whether produce requests are rejected for lack of space
    /// @param totalBytes the used and the free bytes, without those that the file system reserves
    /// @param minFreeBytes the free space below which the disk is full
    /// @param syncMs the median duration of the recent syncs; null if there were none
    public record Disk(
            String directory,
            boolean online,
            boolean full,
            @Nullable Long totalBytes,
            long freeBytes,
            long minFreeBytes,
            @Nullable String problem,
            @Nullable Double syncMs) {}

    /// The latencies are null without requests. That of a fetch includes its wait for new records.
    public record Traffic(
            double recordsInPerSecond,
            double bytesInPerSecond,
            double bytesOutPerSecond,
            @Nullable Double produceP50Ms,
            @Nullable Double produceP99Ms,
            @Nullable Double fetchP50Ms,
            @Nullable Double fetchP99Ms) {}

    /// The traffic of the last hour. A node keeps its part in memory, and loses it when it stops.
    ///
    /// @param endMs the time of the newest sample that can exist
    /// @param intervalMs the time that a sample covers, and the distance between two
    /// @param samples oldest first; there is none for an interval that no node has measured
    public record RecentTraffic(
            long endMs,
            long intervalMs,
            List<TrafficSample> samples,
            List<UnavailableNode> unavailableNodes) {}

    /// The sums of the nodes' rates, and the latencies of the slowest node.
    ///
    /// @param atMs the end of the interval
    /// @param missingNodes the current brokers that the sample does not include
    public record TrafficSample(
            long atMs,
            double recordsInPerSecond,
            double bytesInPerSecond,
            double bytesOutPerSecond,
            @Nullable Double produceP50Ms,
            @Nullable Double produceP99Ms,
            List<Integer> missingNodes) {}

    public record NodeRequest(int node) {}

    /// A partition that is being reassigned.
    ///
    /// @param copiedBytes the size of the smallest added replica
    public record Move(
            String topic,
            int partition,
            List<Integer> replicas,
            List<Integer> adding,
            List<Integer> removing,
            @Nullable Long sizeBytes,
            @Nullable Long copiedBytes) {}

    /// @param state `unavailable`, `disabled`, `paused`, `planning`, `moving`, `waiting` or
    ///   `balanced`
    /// @param detail explains the state, in particular why nothing moves
    /// @param copiedBytes the bytes that were copied since the balancer was last idle
    /// @param remainingMs an estimate for all planned moves
    /// @param blocked the first 1,000 of the `blockedMoves`
    public record BalancerSummary(
            String state,
            String detail,
            int runningMoves,
            int plannedMoves,
            int blockedMoves,
            long copiedBytes,
            long remainingBytes,
            @Nullable Long remainingMs,
            List<Integer> drainingNodes,
            List<BlockedMove> blocked) {}

    /// A move that is necessary but not possible.
    public record BlockedMove(String topic, int partition, String cause) {}

    public record PauseBalancerRequest(boolean paused) {}

    /// What a link is meant to do, whether or not it succeeds.
    public enum LinkState {
        COPYING,
        PAUSED,
        CUTTING_OVER,
        PROMOTED,
        REVERSING,
        /// The cluster is part of a pair, and not its standby.
        NOT_STANDBY
    }

    /// A cluster link.
    ///
    /// @param source the bootstrap servers of the source
    /// @param condition what `moldau link status` shows as the state
    /// @param lagRecords null if it is unknown, and in a cluster of a pair that is not the standby;
    ///   likewise `lagSeconds`
    /// @param problem the first problem of the link or of one of its topics
    /// @param comparison the report of the latest verification or cutover
    /// @param notices what was left out or lost, and the progress of a cutover
    /// @param lastLagRecords what an unknown lag was at most `lagAgeSeconds` ago
    /// @param pair null unless the link is that of a standby pair
    public record LinkSummary(
            String name,
            String source,
            LinkState state,
            LinkCondition condition,
            int topics,
            int failedTopics,
            @Exact @Nullable Long lagRecords,
            @Nullable String problem,
            @Nullable LinkComparison comparison,
            @Nullable Long lagSeconds,
            List<String> notices,
            @Exact @Nullable Long lastLagRecords,
            @Nullable Long lagAgeSeconds,
            @Nullable PairSummary pair) {}

    /// All fields are null unless the cluster is part of a standby pair.
    ///
    /// @param refusal why the cluster accepts no writes; null if it does
    public record ClusterRole(
            @Nullable String link, @Nullable String role, @Nullable String refusal) {}

    /// @param link null for all links
    public record LinkTopicsRequest(@Nullable String link, PageQuery page) {}

    /// @param state `copying`, `failed`, `promoted`, `reversing`, `reverse_failed`, `returned` or
    ///   `deleted`
    /// @param condition what `moldau link status` shows as the state
    /// @param lagRecords null if it is unknown; likewise `lagSeconds`
    /// @param lostRecords those that were deleted before they were copied
    /// @param lastLagRecords what an unknown lag was at most `lagAgeSeconds` ago
    public record LinkTopic(
            String link,
            String topic,
            String state,
            LinkCondition condition,
            int partitions,
            @Exact @Nullable Long lagRecords,
            @Nullable Long lagSeconds,
            @Exact long lostRecords,
            @Nullable String problem,
            @Exact @Nullable Long lastLagRecords,
            @Nullable Long lagAgeSeconds) {}

    /// @param topics the number of topics that were selected
    public record LinkComparison(long timeMs, int topics, List<LinkCheck> checks) {}

    /// `UNCHECKED` means that no difference was found, but some items could not be read.
    public enum CheckResult {
        EQUAL,
        DIFFERENT,
        UNCHECKED,
        SKIPPED
    }

    /// @param accepted whether the operator has accepted the findings
    public record LinkCheck(
            String subject,
            CheckResult result,
            boolean accepted,
            long compared,
            List<String> findings) {}

    /// A client connection. The counters cover its lifetime.
    ///
    /// @param connection the id of the connection on its node
    /// @param clientMetrics a summary of the metrics that the client pushes
    /// @param throttleTimeMs the length of the throttling by a quota that is in effect or ended
    ///   within the last second, or 0; null if the node is too old to report it
    public record Client(
            int node,
            String connection,
            String listener,
            String address,
            String principal,
            String clientId,
            String library,
            String version,
            long requests,
            long receivedBytes,
            long sentBytes,
            @Nullable String clientMetrics,
            @Nullable Long throttleTimeMs) {}

    /// @param node null for all nodes
    public record ClientUsageRequest(@Nullable Integer node, PageQuery page) {}

    /// What the connections with one client id, principal and host use of one node. The rates
    /// include connections that have closed since the previous request.
    ///
    /// @param connections the open connections
    /// @param threadPercent the time that the node's threads spent on them; 100 is one whole thread
    /// @param sharePercent their part of the time that the node spent on all clients
    /// @param memoryBytes the memory that their requests and unsent responses hold now
    public record ClientUsage(
            int node,
            String clientId,
            String principal,
            String host,
            int connections,
            @Nullable Double requestsPerSecond,
            @Nullable Double threadPercent,
            @Nullable Double sharePercent,
            long memoryBytes) {}

    /// @param topics the topics of the transaction that the user may describe
    public record Transaction(
            String transactionalId,
            @Exact long producerId,
            int producerEpoch,
            long startedAtMs,
            long timeoutMs,
            int partitions,
            List<String> topics) {}

    /// @param startedAtMs that of the [Transaction] that the user has seen; null for any open one
    public record TransactionRequest(String transactionalId, @Nullable Long startedAtMs) {}

    /// A client whose records for one topic have failed schema validation on one node.
    ///
    /// @param rejected the number of invalid records that were rejected
    /// @param stored the number of those that were only reported
    /// @param reason why a record of the latest such batch is invalid
    public record InvalidProducer(
            int node,
            String topic,
            String principal,
            String host,
            String clientId,
            long rejected,
            long stored,
            long lastAtMs,
            String reason) {}
}
