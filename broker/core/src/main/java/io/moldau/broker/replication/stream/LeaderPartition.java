package io.moldau.broker.replication.stream;

import io.moldau.broker.shard.Shard;

/// The callbacks through which a partition receives the requests of its followers. They run on the
/// partition's shard thread.
public interface LeaderPartition {
    /// May be called from any thread.
    Shard shard();

    /// Handles a follower's open request. The partition responds through the cursor, immediately or
    /// later.
    ///
    /// @param leaderEpoch the leader epoch known to the follower
    /// @param lastFetchedEpoch the epoch of the record before `fetchOffset`, or -1 if there is none
    void onOpened(FollowerCursor follower, int leaderEpoch, long fetchOffset, int lastFetchedEpoch);

    /// Called when the follower has acknowledged all records below `logEndOffset`.
    void onAcknowledged(FollowerCursor follower, long logEndOffset);

    /// Called when the follower reports that the records it received at `offset` are invalid.
    void onInvalidRecordsReported(FollowerCursor follower, long offset);

    /// Called when the follower's stream has closed or the follower has closed this partition.
    void onDisconnected(FollowerCursor follower);

    /// Adds the follower's pending update and records to `frame`, and advances the cursor. If the
    /// frame is too full for all records, the partition calls [FollowerCursor#scheduleSend()] again
    /// to send the rest in a later frame.
    void fill(FollowerCursor follower, FrameBuilder frame);
}
