package io.moldau.broker.metrics;

import io.moldau.broker.group.UpcomingOffsetExpiry;
import io.moldau.broker.partition.GroupLag;
import io.moldau.broker.partition.PartitionStats;
import io.moldau.broker.security.CertificateValidity;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.broker.traffic.NodeTraffic;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.CommitTimes;
import io.moldau.quorum.QuorumStatus;
import java.util.List;
import java.util.Map;

/// The node state from which metrics are computed. All methods are thread-safe.
public interface NodeStats {
    int nodeId();

    ClusterImage image();

    QuorumStatus quorum();

    /// Returns the latency of the metadata commands that this node submits.
    CommitTimes.Reading commitTimes();

    /// Returns the state of the log directories and the metadata directory.
    List<DiskStats> disks();

    /// Returns the number of local replicas that are offline because their disk or log has failed.
    long offlineReplicas();

    /// Returns the number of open file descriptors, or -1 if unknown.
    long descriptorsUsed();

    /// Returns the process's file descriptor limit.
    long descriptorsMax();

    /// Returns the number of log corruptions detected since startup.
    long corruptionsDetected();

    /// Returns the number of stray partition directories that an operator has not removed yet.
    default int strayPartitions() {
        return 0;
    }

    /// Returns how often corrupt records were truncated to be replicated again.
    long repairsStarted();

    /// Returns the statistics of log recovery, compaction and scrubbing.
    LogStats logs();

    /// Returns the statistics of the local partitions. Blocks for a few milliseconds, until their
    /// shard threads have responded.
    List<PartitionStats> partitions();

    /// Returns the lag of groups on the partitions that this node leads. Blocks like [#partitions].
    List<GroupLag> lags();

    /// Returns the groups that this node coordinates and whose offsets expire soon. Blocks like
    /// [#partitions].
    List<UpcomingOffsetExpiry> expiringOffsets();

    /// Returns the member count of each group that this node coordinates.
    Map<String, Integer> groupMembers();

    /// Returns the produce and fetch counters.
    NodeTraffic.Snapshot traffic();

    /// Returns the metrics that clients have pushed (KIP-714).
    ClientTelemetry.Snapshot clientMetrics();

    RequestTimes requestTimes();

    /// Returns the average busy time of the shard threads since startup.
    double partitionThreadsBusyNanos();

    /// Returns the number of client connections by listener.
    Map<String, Integer> connections();

    /// Returns the maximum number of client connections.
    int connectionsMax();

    /// Returns the remaining validity of this node's certificates.
    List<CertificateValidity> certificates();

    /// Returns true if the port between nodes accepts unauthenticated connections although the
    /// settings require authentication.
    boolean isPeerPortUnprotected();

    /// Returns the counts of ISR and leader changes since startup.
    PartitionChangeCounters changes();
}
