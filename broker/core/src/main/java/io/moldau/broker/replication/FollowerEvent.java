package io.moldau.broker.replication;

import io.moldau.metadata.PartitionImage;
import java.nio.ByteBuffer;

/// An input of the follower state machine. A session is one stream to the leader's node. Only the
/// latest open request in a session is valid, and responses to earlier ones are not delivered as
/// events.
public sealed interface FollowerEvent {
    /// The partition's metadata has changed.
    record MetadataChanged(PartitionImage image) implements FollowerEvent {}

    /// A stream to the leader's node was established.
    ///
    /// @param session an id that is unique among this node's streams
    record Connected(long session) implements FollowerEvent {}

    record Disconnected(long session) implements FollowerEvent {}

    /// A part of a long response to the open request has arrived.
    record Accepting(long session) implements FollowerEvent {}

    /// The leader accepted the open request and sends records starting at `fromOffset`.
    record Accepted(long session, long fromOffset) implements FollowerEvent {}

    /// See [LeaderEffect.Truncate].
    record Diverged(long session, int epoch, long endOffset) implements FollowerEvent {}

    /// An update from the leader, with or without records.
    ///
    /// @param expiredUpTo the leader's [ReplicaLog#expiredUpTo()]
    /// @param records whole batches that continue the log; valid until the effects of this step
    ///   have been performed
    record Received(
            long session,
            int leaderEpoch,
            long highWatermark,
            long logStartOffset,
            long expiredUpTo,
            ByteBuffer records)
            implements FollowerEvent {}

    /// The requested append has completed, or a flush has advanced the ackable end offset.
    record Appended() implements FollowerEvent {
        public static final Appended EVENT = new Appended();
    }

    /// The leader rejected the open request or stopped serving it.
    ///
    /// @param leaderEpoch the leader epoch known to the rejecting node
    record Fenced(long session, int leaderEpoch) implements FollowerEvent {}

    /// A periodic event that drives timeouts and retries.
    record Tick() implements FollowerEvent {
        public static final Tick EVENT = new Tick();
    }
}
