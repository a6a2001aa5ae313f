package io.moldau.benchmarks.compare;

import java.util.Arrays;
import java.util.Locale;

/// Collects latencies with microsecond resolution and computes exact percentiles. Thread-safe.
final class Latencies {
    private int[] micros = new int[1024];
    private int count;

    synchronized void add(long nanos) {
        if (count == micros.length) {
            micros = Arrays.copyOf(micros, count * 2);
        }
        micros[count++] = Math.clamp(nanos / 1000, 0, Integer.MAX_VALUE);
    }

    /// `other` must no longer change.
    void addAll(Latencies other) {
        for (int i = 0; i < other.count; i++) {
            add(other.micros[i] * 1000L);
        }
    }

    synchronized int count() {
        return count;
    }

    /// Returns the nearest-rank percentile; 990 per mille is p99.
    synchronized double percentileMs(int perMille) {
        if (count == 0) {
            throw new IllegalStateException("no latency was recorded");
        }
        Arrays.sort(micros, 0, count);
        int rank = (int) Math.ceilDiv((long) count * perMille, 1000);
        return micros[rank - 1] / 1e3;
    }

    /// Returns the longest time without an event between `fromNs` and the last event.
    static double longestGapMs(long[] eventsNs, long fromNs) {
        long longestNs = 0;
        long previousNs = fromNs;
        for (long eventNs :
                Arrays.stream(eventsNs).filter(time -> time > fromNs).sorted().toArray()) {
            longestNs = Math.max(longestNs, eventNs - previousNs);
            previousNs = eventNs;
        }
        return longestNs / 1e6;
    }

    @Override
    public synchronized String toString() {
        return count == 0
                ? "none"
                : String.format(
                        Locale.ROOT,
                        "%s, p50 %.1f ms, p99 %.1f ms, max %.1f ms",
                        count,
                        percentileMs(500),
                        percentileMs(990),
                        percentileMs(1000));
    }
}
