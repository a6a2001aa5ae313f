package io.moldau.chaos.workload;

import java.util.concurrent.atomic.AtomicLongArray;

/// The committed offset of a group for each key. Thread-safe.
final class GroupProgress {
    private final KeySpace keys;
    private final AtomicLongArray committed;

    GroupProgress(KeySpace keys) {
        this.keys = keys;
        committed = new AtomicLongArray(keys.size());
    }

    void onCommitted(int key, long offset) {
        committed.accumulateAndGet(key, offset, Math::max);
    }

    /// Returns the number of acknowledged records beyond the committed offsets.
    long lag() {
        long lag = 0;
        for (int key = 0; key < keys.size(); key++) {
            lag += Math.max(0, keys.readableEnd(key) - committed.get(key));
        }
        return lag;
    }
}
