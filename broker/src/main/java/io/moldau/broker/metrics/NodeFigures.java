package io.moldau.broker.metrics;

import io.moldau.broker.group.Expiry;
import io.moldau.broker.partition.GroupLag;
import io.moldau.broker.partition.PartitionFigures;
import io.moldau.broker.security.CertificateTerm;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.broker.traffic.Traffic;
import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.CommitTimes;
import io.moldau.quorum.QuorumStatus;
import java.util.List;
import java.util.Map;

/// What is read of a node for its metrics. Every method may be called from any thread.
public interface NodeFigures {
    int nodeId();

    ClusterImage image();

    QuorumStatus quorum();

    /// How long the changes of the metadata that this node asks for take.
    CommitTimes.Reading commitTimes();

    /// The data directories of this node, and the one of its metadata.
    List<DiskFigures> disks();

    /// Replicas of this node that cannot be used: their disk failed, or their log.
    long offlineReplicas();

    /// File descriptors that the process has in use; -1 when unknown.
    long descriptorsUsed();

    /// File descriptors that the process may have.
    long descriptorsMax();

    /// How often damage was found in a log since the start.
    long damagesFound();

    /// Partition directories that were set aside and that no operator has removed yet.
    default int strayPartitions() {
        return 0;
    }

    /// How often damaged records were taken away to be fetched again.
    long repairsBegun();

    /// What it does for its logs beside serving them.
    LogFigures logs();

    /// The partitions of this node. Waits until their threads have answered, some milliseconds.
    List<PartitionFigures> partitions();

    /// How far groups are behind the partitions that this node leads. Waits as [#partitions].
    List<GroupLag> lags();

    /// Groups that this node coordinates and that lose offsets soon. Waits as [#partitions].
    List<Expiry> expiring();

    /// Members of the groups that this node coordinates.
    Map<String, Integer> groupMembers();

    /// What clients write and read here.
    Traffic.Reading traffic();

    /// What clients tell of themselves.
    ClientTelemetry.Reading pushed();

    RequestTimes requestTimes();

    /// For how long the partitions' threads have had something to do since the start, on average.
    double partitionThreadsBusyNanos();

    /// How many clients are connected, by listener.
    Map<String, Integer> connections();

    /// How many clients may be connected at once.
    int connectionsMax();

    /// For how long the certificates of this node hold.
    List<CertificateTerm> certificates();

    /// Whether the port between nodes accepts unauthenticated connections although the settings
    /// call for authentication.
    boolean isPeerPortUnprotected();

    /// What has changed in the cluster since the node's start.
    ClusterChanges changes();
}
