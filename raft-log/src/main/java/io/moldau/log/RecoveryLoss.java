package io.moldau.log;

import io.moldau.log.segment.LogCorruption;
import org.jspecify.annotations.Nullable;

/// The flushed records that recovery lost or could not read when it loaded a log. Thread-safe,
/// except for [#onReported()].
public final class RecoveryLoss {
    private final @Nullable LogCorruption truncated;
    private final @Nullable LogCorruption unreadable;
    private final Runnable checkpoint;
    private volatile long endOffset;
    private volatile long lostHighWatermark;

    RecoveryLoss(LoadedLog loaded, Runnable checkpoint) {
        this.truncated = loaded.corruption();
        this.unreadable = loaded.unreadable();
        this.checkpoint = checkpoint;
    }

    /// Returns the corruption for which recovery truncated flushed records, or null if there was
    /// none.
    public @Nullable LogCorruption truncated() {
        return truncated;
    }

    /// Returns the flushed records that recovery could not read and left in place, or null if there
    /// were none. Their transactions are unknown.
    public @Nullable LogCorruption unreadable() {
        return unreadable;
    }

    /// Records that records below `offset` were lost, which the cluster still assumes this replica
    /// has.
    public void recordUpTo(long offset) {
        endOffset = offset;
    }

    /// Returns the end offset of lost records that the cluster still assumes this replica has, or 0
    /// if there are none.
    public long endOffset() {
        return endOffset;
    }

    /// Records the checkpointed high watermark, if recovery found fewer records.
    public void recordLostHighWatermark(long offset) {
        lostHighWatermark = offset;
    }

    /// Returns the offset of [#recordLostHighWatermark], or 0.
    public long lostHighWatermark() {
        return lostHighWatermark;
    }

    /// Clears the recorded loss after the cluster has learned of it. Until then, every process that
    /// opens the log reports the same [#truncated()].
    public void onReported() {
        if (endOffset > 0) {
            endOffset = 0;
            checkpoint.run();
        }
    }
}
