package io.moldau.chaos.workload;

import java.util.concurrent.atomic.AtomicLongArray;

/// A histogram of latencies in microseconds. The width of a bucket is at most one eighth of its
/// value. Any thread may add values.
final class LatencyHistogram {
    private static final int SUB_BITS = 3;
    private static final int SUB_BUCKETS = 1 << SUB_BITS;

    private final AtomicLongArray counts = new AtomicLongArray(64 * SUB_BUCKETS);

    void add(long micros) {
        counts.incrementAndGet(bucket(Math.max(0, micros)));
    }

    private static int bucket(long micros) {
        if (micros < SUB_BUCKETS) {
            return (int) micros;
        }
        int highestBit = 63 - Long.numberOfLeadingZeros(micros);
        int shift = highestBit - SUB_BITS;
        return (shift + 1) * SUB_BUCKETS + (int) (micros >>> shift) - SUB_BUCKETS;
    }

    /// Returns the lower bound of a bucket.
    private static long lowerBound(int bucket) {
        if (bucket < SUB_BUCKETS) {
            return bucket;
        }
        int shift = bucket / SUB_BUCKETS - 1;
        return (long) (bucket % SUB_BUCKETS + SUB_BUCKETS) << shift;
    }

    /// Returns p50, p99 and the maximum in microseconds, or zeros if the histogram is empty, and
    /// resets it. Only one thread may call this method.
    long[] snapshotAndReset() {
        var snapshot = new long[counts.length()];
        long total = 0;
        for (int i = 0; i < snapshot.length; i++) {
            snapshot[i] = counts.getAndSet(i, 0);
            total += snapshot[i];
        }
        return new long[] {
            quantile(snapshot, total, 0.5),
            quantile(snapshot, total, 0.99),
            quantile(snapshot, total, 1)
        };
    }

    private static long quantile(long[] snapshot, long total, double fraction) {
        long rank = Math.max(1, (long) Math.ceil(total * fraction));
        long cumulative = 0;
        for (int i = 0; i < snapshot.length; i++) {
            cumulative += snapshot[i];
            if (cumulative >= rank) {
                return lowerBound(i);
            }
        }
        return 0;
    }
}
