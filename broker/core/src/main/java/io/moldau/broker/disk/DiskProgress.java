package io.moldau.broker.disk;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Measures for how long the operations on one directory have been waiting. Thread-safe.
///
/// Only operations that normally finish at once, or that a client waits for, are measured. The sync
/// of a whole segment in the background can take many seconds on a working disk.
public final class DiskProgress {
    private final Set<Operation> running = ConcurrentHashMap.newKeySet();
    private volatile long stalledMs;
    private volatile long delayedMs;
    private volatile boolean blocked;

    /// An operation that has begun.
    public final class Operation {
        /// Negative until [#advance] has seen the operation.
        private long waitedMs = -1;

        private final long graceMs;

        private Operation(long graceMs) {
            this.graceMs = graceMs;
        }

        public void end() {
            running.remove(this);
        }
    }

    /// Begins an operation, which any thread may end.
    public Operation begin() {
        return begin(0);
    }

    /// @param graceMs the time that the operation may take before it counts as waiting
    public Operation begin(long graceMs) {
        var operation = new Operation(graceMs);
        running.add(operation);
        return operation;
    }

    /// Adds time to the operations that were already running at the previous call. A single thread
    /// calls this method.
    ///
    /// @param shardWaitMs the longest wait of a shard for the disk, which counts like the age of an
    ///   operation
    public void advance(long elapsedMs, long shardWaitMs) {
        long longestMs = shardWaitMs;
        for (var operation : running) {
            operation.waitedMs = operation.waitedMs < 0 ? 0 : operation.waitedMs + elapsedMs;
            longestMs = Math.max(longestMs, operation.waitedMs - operation.graceMs);
        }
        stalledMs = longestMs;
        long totalMs = delayedMs + Math.min(elapsedMs, longestMs);
        delayedMs = totalMs;
    }

    /// Returns the age of the oldest operation at the last [#advance], or 0 if there was none.
    public long stalledMs() {
        return stalledMs;
    }

    /// Returns the total time for which any operation has been waiting.
    public long delayedMs() {
        return delayedMs;
    }

    /// Returns true if the stall has lasted so long that nothing should wait for the directory.
    public boolean isBlocked() {
        return blocked;
    }

    public void setBlocked(boolean isBlocked) {
        blocked = isBlocked;
    }
}
