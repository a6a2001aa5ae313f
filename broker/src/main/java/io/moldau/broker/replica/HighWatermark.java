package io.moldau.broker.replica;

import io.moldau.env.Invariant;
import io.moldau.log.PartitionLog;

/// Tracks the high watermark of the local replica. Confined to the replica's shard thread.
final class HighWatermark {
    private final LogKeeper keeper;
    private final ReplicaListener listener;
    private long offset;

    HighWatermark(LogKeeper keeper, ReplicaListener listener) {
        this.keeper = keeper;
        this.listener = listener;
    }

    /// Returns the offset below which records are committed and readable.
    long offset() {
        return offset;
    }

    /// Initializes the high watermark from the checkpoint of a log that was just opened.
    ///
    /// @param alone whether this is the only replica, in which case every record below the ackable
    ///     end offset is committed
    void onOpened(PartitionLog log, boolean alone) {
        if (alone) {
            log.noteHighWatermark(Long.MAX_VALUE);
        }
        long known = log.highWatermark();
        long counts = alone ? Math.min(known, keeper.promisedEnd()) : known;
        offset = Math.max(counts, log.logStartOffset()); // Deleted records were committed.
    }

    /// Lowers the high watermark to the log end offset after a repair has truncated corrupt
    /// records, which may have been committed.
    void onCut() {
        offset = Math.min(offset, keeper.log().logEndOffset());
    }

    /// Stores the high watermark in the log, from which a new role's state machine reads it.
    void note() {
        long end = keeper.log().logEndOffset();
        Invariant.check(offset <= end, "high watermark %s exceeds log end offset %s", offset, end);
        keeper.log().noteHighWatermark(offset);
    }

    /// Raises the high watermark to `newOffset` and notifies the listener. Ignores an offset that
    /// is not higher.
    void raise(long newOffset) {
        if (newOffset > offset) {
            long end = keeper.log().logEndOffset();
            Invariant.check(
                    newOffset <= end,
                    "new high watermark %s exceeds log end offset %s",
                    newOffset,
                    end);
            long before = offset;
            offset = newOffset;
            listener.onCommitted(before, newOffset);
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
        keeper.log().noteHighWatermark(newOffset);
        raise(newOffset);
    }

    /// Sets the high watermark on a follower. It decreases only after a truncation.
    void follow(long newOffset) {
        keeper.log().noteHighWatermark(newOffset);
        offset = Math.min(offset, newOffset);
        raise(newOffset);
    }
}
