package io.moldau.broker.replica;

import io.moldau.env.Invariant;
import io.moldau.log.PartitionLog;

/// Tracks the high watermark of the local replica. Confined to the replica's shard thread.
final class HighWatermarkTracker {
    private final ReplicaLogHandle logHandle;
    private final ReplicaListener listener;
    private long offset;

    HighWatermarkTracker(ReplicaLogHandle logHandle, ReplicaListener listener) {
        this.logHandle = logHandle;
        this.listener = listener;
    }

    /// Returns the offset below which records are committed and readable.
    long offset() {
        return offset;
    }

    /// Initializes the high watermark from the checkpoint of a log that was just opened.
    ///
    /// @param isOnlyReplica whether this is the only replica, in which case every record below the
    ///   ackable end offset is committed
    void onOpened(PartitionLog log, boolean isOnlyReplica) {
        long checkpointed = log.highWatermark();
        long committed = isOnlyReplica ? logHandle.ackableEndOffset() : checkpointed;
        offset = Math.max(committed, log.logStartOffset()); // Deleted records were committed.
        if (offset > checkpointed) {
            log.updateHighWatermark(offset);
        }
    }

    /// Lowers the high watermark to the log end offset after a repair has truncated corrupt
    /// records, which may have been committed.
    void onTruncated() {
        offset = Math.min(offset, logHandle.log().logEndOffset());
    }

    /// Stores the high watermark in the log, from which a new role's state machine reads it.
    void storeInLog() {
        long end = logHandle.log().logEndOffset();
        Invariant.check(offset <= end, "high watermark %s exceeds log end offset %s", offset, end);
        logHandle.log().updateHighWatermark(offset);
    }

    /// Raises and stores the high watermark of the only replica.
    void raiseToAckableEnd() {
        long ackable = logHandle.ackableEndOffset();
        if (ackable > offset) {
            storeAndRaise(ackable);
        }
    }

    private void storeAndRaise(long newOffset) {
        logHandle.log().updateHighWatermark(newOffset);
        raise(newOffset);
    }

    /// Raises the high watermark to `newOffset` and notifies the listener. Ignores an offset that
    /// is not higher.
    private void raise(long newOffset) {
        if (newOffset > offset) {
            long end = logHandle.log().logEndOffset();
            Invariant.check(
                    newOffset <= end,
                    "new high watermark %s exceeds log end offset %s",
                    newOffset,
                    end);
            long previousOffset = offset;
            offset = newOffset;
            listener.onCommitted(previousOffset, newOffset);
        }
    }

    /// Raises and stores the high watermark on the leader of `epoch`, where it must strictly
    /// increase.
    void raise(long newOffset, int epoch) {
        Invariant.check(
                newOffset > offset,
                "new high watermark %s does not exceed the previous value %s in leader epoch %s",
                newOffset,
                offset,
                epoch);
        storeAndRaise(newOffset);
    }

    /// Sets the high watermark on a follower. It decreases only after a truncation.
    void updateAsFollower(long newOffset) {
        logHandle.log().updateHighWatermark(newOffset);
        offset = Math.min(offset, newOffset);
        raise(newOffset);
    }
}
