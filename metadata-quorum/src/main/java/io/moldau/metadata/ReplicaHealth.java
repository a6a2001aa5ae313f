package io.moldau.metadata;

import io.moldau.metadata.Impairment.Cause;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Compares the replicas of one partition by the [Impairment]s of their nodes. The state machine
/// and the partition's leader use the same rules, so neither reverts the other's ISR changes.
///
/// Only differences matter: if all replicas are equally impaired, nothing changes.
///
/// @param partition `null` for a new partition
public record ReplicaHealth(Map<Integer, NodeImage> nodes, @Nullable PartitionId partition) {
    /// Returns 0 for a healthy replica, and a higher number the less it can do as the leader.
    public int severity(int nodeId) {
        int severity = 0;
        for (var impairment : impairments(nodeId)) {
            if (impairment.affects(partition)) {
                severity = Math.max(severity, severity(impairment.cause()));
            }
        }
        return severity;
    }

    private static int severity(Cause cause) {
        return switch (cause) {
            case DISK_SLOW -> 1; // It serves all requests, but writes late.
            case NODE_SLOW -> 2; // It serves all requests, but late.
            case DISK_LOW -> 3; // It serves only consumers.
            case DISK_STALLED, METADATA_STALLED -> 4;
        };
    }

    public boolean has(int nodeId, Cause cause) {
        for (var impairment : impairments(nodeId)) {
            if (impairment.cause() == cause && impairment.affects(partition)) {
                return true;
            }
        }
        return false;
    }

    /// Returns true if the follower belongs in the ISR only while `min.insync.replicas` requires
    /// it. A leader in controlled shutdown excludes no follower, because it needs a successor. A
    /// disk that merely syncs slowly can do so for ever, so it is never the second copy that is
    /// given up.
    ///
    /// @param others the size of the ISR without the follower
    public boolean isExcludedFromIsr(int follower, int leader, int others) {
        int followerSeverity = severity(follower);
        if (followerSeverity == 0 || followerSeverity <= severity(leader)) {
            return false;
        }
        var leaderNode = nodes.get(leader);
        return leaderNode != null
                && leaderNode.eligible()
                && ((has(follower, Cause.DISK_SLOW) && others > 1)
                        || has(follower, Cause.NODE_SLOW)
                        || has(follower, Cause.DISK_STALLED)
                        || has(follower, Cause.METADATA_STALLED));
    }

    private List<Impairment> impairments(int nodeId) {
        var node = nodes.get(nodeId);
        return node == null ? List.of() : node.impairments();
    }
}
