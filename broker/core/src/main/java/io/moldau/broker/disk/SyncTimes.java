package io.moldau.broker.disk;

import io.moldau.broker.traffic.DurationHistogram;
import io.moldau.broker.traffic.DurationStats;
import org.jspecify.annotations.NullMarked;

/// The durations of the syncs in one data directory that acknowledgements have waited for.
/// Thread-safe.
@NullMarked
public final class SyncTimes {
    private final DurationHistogram durations = new DurationHistogram();

    /// @param bytes the size of the records that the sync has made durable
    public void add(long tookNanos, long bytes) {
        durations.add(tookNanos);
    }

    public DurationStats snapshot() {
        return durations.snapshot();
    }
}
