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

        private long excludedMs;

        private Operation() {}

        public void end() {
            running.remove(this);
        }

        /// Excludes time in which the operation was not waiting for the disk. Must run on the
        /// thread that calls [#advance], before it does.
        public void exclude(long ms) {
            excludedMs += ms;
        }

        public boolean isRunning() {
            return running.contains(this);
        }
    }

    /// Begins an operation, which any thread may end.
    public Operation begin() {
        var operation = new Operation();
        running.add(operation);
        return operation;
    }

    /// Adds time to the operations that were already running at the previous call. A single thread
    /// calls this method.
    ///
    /// @param shortWaitsMs a sum of short waits, which counts like the age of an operation
    public void advance(long elapsedMs, long shortWaitsMs) {
        long longestMs = shortWaitsMs;
        for (var operation : running) {
            operation.waitedMs = operation.waitedMs < 0 ? 0 : operation.waitedMs + elapsedMs;
            longestMs = Math.max(longestMs, operation.waitedMs - operation.excludedMs);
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
