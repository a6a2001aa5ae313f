package io.moldau.broker.shard;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Accumulates the thread time spent on behalf of a client. Callers pass null when the time is not
/// needed, which avoids reading the clock.
public final class WorkTime {
    private final AtomicLong nanos = new AtomicLong();
    private long takenNanos;

    /// Returns a start time, which the same thread passes to [#end] when the work is done.
    public static long begin(@Nullable WorkTime time) {
        return time == null ? 0 : System.nanoTime();
    }

    public static void end(@Nullable WorkTime time, long startNanos) {
        if (time != null) {
            time.add(System.nanoTime() - startNanos);
        }
    }

    public void add(long workNanos) {
        nanos.addAndGet(workNanos);
    }

    public long totalNanos() {
        return nanos.get();
    }

    /// Returns the time accumulated since the last call. Calls must not overlap.
    public long takeNanos() {
        long before = takenNanos;
        takenNanos = nanos.get();
        return takenNanos - before;
    }
}
