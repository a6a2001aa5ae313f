package io.moldau.broker.replication;

import io.moldau.metadata.PartitionImage;

/// An input of the leader state machine.
public sealed interface LeaderEvent {
    /// The log end offset or the ackable end offset has advanced.
    record Appended() implements LeaderEvent {
        public static final Appended EVENT = new Appended();
    }

    /// A follower requests records.
    ///
    /// @param nodeEpoch the node epoch that the follower reported
    /// @param session an id that is unique among the open requests at this node
    /// @param leaderEpoch the leader epoch known to the follower
    /// @param fetchOffset the follower's log end offset
    /// @param lastFetchedEpoch the epoch of the record before `fetchOffset`, or -1 if there is none
    record FollowerOpened(
            int node,
            long nodeEpoch,
            long session,
            int leaderEpoch,
            long fetchOffset,
            int lastFetchedEpoch)
            implements LeaderEvent {}

    /// The follower has all records below `logEndOffset`, as durable as the topic requires, and
    /// none below `logStartOffset`.
    record Acknowledged(int node, long session, long logEndOffset, long logStartOffset)
            implements LeaderEvent {}

    /// The follower closed the partition, or its stream was disconnected.
    record FollowerDisconnected(int node, long session) implements LeaderEvent {}

    /// The metadata of the partition, the nodes or the topic's config has changed. All three values
    /// come from the same image.
    ///
    /// @param minIsr `min.insync.replicas` of the topic
    record MetadataChanged(PartitionImage image, NodeEpochs nodes, int minIsr)
            implements LeaderEvent {}

    /// The result of an ISR proposal.
    ///
    /// @param accepted false if the proposal was rejected or its outcome is unknown
    record IsrProposalResult(long proposalId, boolean accepted) implements LeaderEvent {}

    /// A periodic event that drives lag checks, timeouts and retries.
    record Tick() implements LeaderEvent {
        public static final Tick EVENT = new Tick();
    }
}
