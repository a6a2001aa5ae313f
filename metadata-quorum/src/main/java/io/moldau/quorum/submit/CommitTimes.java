package io.moldau.quorum.submit;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// The latency of this node's batches, from sending until they are committed and applied locally.
public final class CommitTimes {
    private final LongAdder entries = new LongAdder();
    private final LongAdder nanos = new LongAdder();

    /// Totals since the node started.
    public record Reading(long entries, long nanos) {
        /// Returns the average latency in milliseconds since an `earlier` reading, or NaN if no
        /// batch was applied.
        public double averageMsSince(Reading earlier) {
            return (nanos - earlier.nanos)
                    / (double) TimeUnit.MILLISECONDS.toNanos(1)
                    / (entries - earlier.entries);
        }
    }

    void add(long elapsedNanos) {
        entries.increment();
        nanos.add(elapsedNanos);
    }

    public Reading read() {
        return new Reading(entries.sum(), nanos.sum());
    }
}
