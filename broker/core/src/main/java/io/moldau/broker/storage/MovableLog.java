package io.moldau.broker.storage;

import io.moldau.log.PartitionLog;

/// A log that [LogDirMover] can move to another data directory.
public interface MovableLog extends ManagedLog {
    /// Replaces the open log with its copy in the new directory. Must run on the shard thread.
    void onMoved(PartitionLog moved);
}
