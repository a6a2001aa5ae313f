package io.moldau.broker.traffic;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/// A histogram of durations with fixed buckets from 10 microseconds to 50 seconds. In that range, a
/// quantile is accurate to within one bucket, a factor of at most 1.7. Thread-safe.
final class Durations {
    /// The upper bounds of the buckets, six per decade.
    private static final long[] ENDS_NANOS = ends();

    private final AtomicLongArray counts = new AtomicLongArray(ENDS_NANOS.length + 1);
    private final LongAdder sumNanos = new LongAdder();

    private static long[] ends() {
        int[] steps = {100, 150, 200, 300, 500, 700};
        var ends = new long[6 * steps.length + 5];
        long decadeNanos = 100;
        for (int i = 0; i < ends.length; i++) {
            if (i > 0 && i % steps.length == 0) {
                decadeNanos *= 10;
            }
            ends[i] = steps[i % steps.length] * decadeNanos;
        }
        return ends;
    }

    void add(long nanos) {
        counts.getAndIncrement(stepOf(nanos));
        sumNanos.add(nanos);
    }

    /// Returns the first bucket whose upper bound is at least `nanos`.
    private static int stepOf(long nanos) {
        int low = 0;
        int high = ENDS_NANOS.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (ENDS_NANOS[middle] < nanos) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    DurationFigures figures() {
        var now = new long[counts.length()];
        for (int i = 0; i < now.length; i++) {
            now[i] = counts.get(i);
        }
        return new DurationFigures(now, sumNanos.sum() / (double) TimeUnit.SECONDS.toNanos(1));
    }

    /// Returns the upper bound of a bucket; positive infinity for the last bucket.
    static double endSeconds(int step) {
        return step < ENDS_NANOS.length
                ? ENDS_NANOS[step] / (double) TimeUnit.SECONDS.toNanos(1)
                : Double.POSITIVE_INFINITY;
    }
}
