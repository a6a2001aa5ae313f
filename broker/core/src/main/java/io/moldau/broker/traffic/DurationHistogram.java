package io.moldau.broker.traffic;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/// A histogram of durations with fixed buckets from 10 microseconds to 50 seconds. In that range, a
/// quantile is accurate to within one bucket, a factor of at most 1.7. Thread-safe.
public final class DurationHistogram {
    /// The upper bounds of the buckets, six per decade.
    private static final long[] UPPER_BOUNDS_NANOS = upperBounds();

    private final AtomicLongArray counts = new AtomicLongArray(UPPER_BOUNDS_NANOS.length + 1);
    private final LongAdder sumNanos = new LongAdder();

    private static long[] upperBounds() {
        int[] multipliers = {100, 150, 200, 300, 500, 700};
        var bounds = new long[6 * multipliers.length + 5];
        long decadeNanos = 100;
        for (int i = 0; i < bounds.length; i++) {
            if (i > 0 && i % multipliers.length == 0) {
                decadeNanos *= 10;
            }
            bounds[i] = multipliers[i % multipliers.length] * decadeNanos;
        }
        return bounds;
    }

    public void add(long nanos) {
        counts.getAndIncrement(bucketOf(nanos));
        sumNanos.add(nanos);
    }

    /// Returns the first bucket whose upper bound is at least `nanos`.
    private static int bucketOf(long nanos) {
        int low = 0;
        int high = UPPER_BOUNDS_NANOS.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (UPPER_BOUNDS_NANOS[middle] < nanos) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    public DurationStats snapshot() {
        var bucketCounts = new long[counts.length()];
        for (int i = 0; i < bucketCounts.length; i++) {
            bucketCounts[i] = counts.get(i);
        }
        return new DurationStats(
                bucketCounts, sumNanos.sum() / (double) TimeUnit.SECONDS.toNanos(1));
    }

    /// Returns the upper bound of a bucket; positive infinity for the last bucket.
    static double upperBoundSeconds(int bucket) {
        return bucket < UPPER_BOUNDS_NANOS.length
                ? UPPER_BOUNDS_NANOS[bucket] / (double) TimeUnit.SECONDS.toNanos(1)
                : Double.POSITIVE_INFINITY;
    }
}
