package io.moldau.broker.storage;

import org.jspecify.annotations.Nullable;

/// A log that [LogDirMover] can move to another data directory.
public interface MovableLog extends ManagedLog {
    /// Runs `task` once the log is not busy on another thread. Must run on the shard thread.
    void whenReady(Runnable task);

    /// Thread-safe.
    LogHandOver move();

    /// Returns true if `other` is this replica, before or after any move. Thread-safe.
    default boolean isSameReplica(@Nullable MovableLog other) {
        return other != null && move().isSameReplica(other.move());
    }
}
