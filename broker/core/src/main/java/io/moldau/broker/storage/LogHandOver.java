package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.log.PartitionLog;
import org.jspecify.annotations.NullMarked;

/// The steps in which a replica gives its log to [LogDirMover], and continues with the copy.
@NullMarked
public interface LogHandOver {
    /// Returns true if `other` is this replica, before or after any move. Thread-safe.
    boolean isSameReplica(LogHandOver other);

    /// Holds the clients' appends until [#resumeAppends()]. Once nothing is in flight that another
    /// shard could not continue, returns true and keeps the shard from using the open log until
    /// [#reattach]. Must run on the shard thread.
    boolean tryDetach(DataDir target);

    /// Thread-safe.
    void resumeAppends();

    /// Runs `first`, and then the requests that have waited. Must run on the shard thread.
    void reattach(Runnable first);

    /// Continues with the copy of the log in the new directory, as another instance on a shard of
    /// that directory. Must run on the shard thread.
    void onMoved(PartitionLog moved);
}
