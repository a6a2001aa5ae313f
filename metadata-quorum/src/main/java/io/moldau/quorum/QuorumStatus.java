package io.moldau.quorum;

import java.util.List;
import org.apache.kafka.common.Uuid;

/// The state of the quorum as DescribeQuorum reports it.
///
/// @param leaderId the leader's node id, or -1
/// @param leaderEpoch the Raft term
/// @param highWatermark the index of the last committed entry
/// @param voters the old voters until a change of the members is committed
public record QuorumStatus(
        int leaderId,
        long leaderEpoch,
        long highWatermark,
        List<Replica> voters,
        List<Replica> observers) {

    /// @param logEndOffset the index after the replica's last entry
    /// @param lastFetchTimestampMs when the replica last responded to the leader; for the leader,
    ///   the current time
    /// @param lastCaughtUpTimestampMs when the replica was last caught up with the leader
    public record Replica(
            int id,
            Uuid directoryId,
            long logEndOffset,
            long lastFetchTimestampMs,
            long lastCaughtUpTimestampMs) {}
}
