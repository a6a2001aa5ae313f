package io.moldau.broker.replication;

import io.moldau.metadata.MetadataCommand.IsrMember;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// An action that the leader state machine requests. The caller performs effects in order.
public sealed interface LeaderEffect {
    /// Starts sending records to the follower at `fromOffset`. If that is above the follower's
    /// fetch offset, the records in between were deleted.
    record Accept(int node, long session, long fromOffset) implements LeaderEffect {}

    /// Tells the follower that its log has diverged. `epoch` is the leader's latest epoch that is
    /// not newer than the follower's last epoch, and it ends at `endOffset`. No records are sent;
    /// the follower truncates and opens again. An epoch of -1 means that the leader has no records
    /// of the follower's last epoch left, and the follower restarts with an empty log at
    /// `endOffset`.
    record Truncate(int node, long session, int epoch, long endOffset) implements LeaderEffect {}

    /// Rejects the follower's open request, or stops sending to it.
    ///
    /// @param leaderEpoch the leader epoch known to this node
    record Reject(int node, long session, Errors error, int leaderEpoch) implements LeaderEffect {}

    /// Advances the high watermark. It never decreases.
    record HighWatermark(long offset) implements LeaderEffect {}

    /// Submits an ISR change to the quorum. The caller reports every outcome with
    /// [LeaderEvent.IsrProposalResult].
    record ProposeIsr(long proposalId, int leaderEpoch, int partitionEpoch, List<IsrMember> isr)
            implements LeaderEffect {}
}
