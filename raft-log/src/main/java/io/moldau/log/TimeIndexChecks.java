package io.moldau.log;

import io.moldau.log.segment.CorruptLogException;
import io.moldau.log.segment.Segment;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Keeps retention from relying on a largest timestamp whose time index is still being checked.
/// Confined to the partition's shard thread.
///
/// @param executor runs the checks
@NullMarked
record TimeIndexChecks(LogSegments segments, Executor executor) {
    /// Returns the index of the first segment from `from` on whose largest timestamp may be too
    /// low, or the number of segments. Call it before the timestamps are read, because a check can
    /// end at any time.
    int firstUncertain(int from) {
        int index = from;
        while (index < segments.count() && pendingCheck(segments.get(index)) == null) {
            index++;
        }
        return index;
    }

    /// Starts the pending checks of the segments from index `from` up to `to`, exclusive.
    void start(int from, int to) {
        for (int i = from; i < to; i++) {
            var check = pendingCheck(segments.get(i));
            if (check != null) {
                executor.execute(check);
            }
        }
    }

    private static @Nullable Runnable pendingCheck(Segment segment) {
        try {
            return segment.pendingTimeIndexCheck();
        } catch (CorruptLogException _) {
            return null; // The reader of the timestamp reports it, or does without the timestamp.
        }
    }
}
