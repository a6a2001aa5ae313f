package io.moldau.broker.disk;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/// The durations of the last few syncs, each until it has reached an age. Not thread-safe.
@NullMarked
final class SyncWindow {
    private final long ageMsMax;
    private final long[] tookNanos;
    private final long[] expiresAtMs;
    private int next;

    SyncWindow(int capacity, long ageMsMax) {
        this.ageMsMax = ageMsMax;
        tookNanos = new long[capacity];
        expiresAtMs = new long[capacity];
    }

    /// @param nowMs not negative
    void add(long nanos, long nowMs) {
        tookNanos[next] = nanos;
        expiresAtMs[next] = nowMs + ageMsMax;
        next = (next + 1) % tookNanos.length;
    }

    /// Returns the durations in ascending order.
    long[] sortedNanos(long nowMs) {
        var current = new long[tookNanos.length];
        int count = 0;
        for (int i = 0; i < tookNanos.length; i++) {
            if (nowMs < expiresAtMs[i]) {
                current[count++] = tookNanos[i];
            }
        }
        Arrays.sort(current, 0, count);
        return Arrays.copyOf(current, count);
    }
}
