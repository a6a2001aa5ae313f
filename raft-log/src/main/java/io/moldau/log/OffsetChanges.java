package io.moldau.log;

import org.jspecify.annotations.NullMarked;

/// Records whether any checkpointed offset of a directory has changed, so that the periodic
/// checkpoints of an idle directory visit no log. Any thread may report a change; only one thread
/// at a time may write checkpoints.
@NullMarked
public final class OffsetChanges {
    private volatile boolean sinceCheckpoint = true;
    private volatile boolean sinceHighWatermarks = true;

    /// Must be called after the change. Writes only once per checkpoint, because all shards call
    /// it.
    public void onChanged() {
        if (!sinceCheckpoint) {
            sinceCheckpoint = true;
        }
        if (!sinceHighWatermarks) {
            sinceHighWatermarks = true;
        }
    }

    public boolean anySinceCheckpoint() {
        return sinceCheckpoint;
    }

    public boolean anySinceHighWatermarks() {
        return sinceHighWatermarks;
    }

    /// Runs `write`. If it fails, the changes remain.
    ///
    /// @param isComplete false if it writes only the high watermarks
    public void write(boolean isComplete, Runnable write) {
        sinceHighWatermarks = false;
        if (isComplete) {
            sinceCheckpoint = false;
        }
        boolean isWritten = false;
        try {
            write.run();
            isWritten = true;
        } finally {
            if (!isWritten) {
                onChanged();
            }
        }
    }
}
