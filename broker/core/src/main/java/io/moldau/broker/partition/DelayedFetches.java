package io.moldau.broker.partition;

import java.util.ArrayList;
import java.util.List;

/// The delayed fetches of one partition. Confined to the partition's shard thread.
final class DelayedFetches {
    private List<Entry> waiting = List.of();

    private record Entry(FetchWaiter waiter, FetchItem item) {}

    /// Adds a waiter, replacing any previous waiter with the same owner.
    void add(FetchWaiter waiter, FetchItem item) {
        if (waiting.isEmpty()) {
            waiting = new ArrayList<>(2);
        }
        waiting.removeIf(
                entry -> entry.waiter().isDone() || entry.waiter().owner().equals(waiter.owner()));
        waiting.add(new Entry(waiter, item));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Returns true if any delayed fetch uses `read_committed`.
    boolean anyReadCommitted() {
        for (var entry : waiting) {
            if (entry.item().isReadCommitted()) {
                return true;
            }
        }
        return false;
    }

    /// Notifies the waiters that `bytes` more bytes are readable. Fetches with `read_committed` can
    /// read only up to `stableOffset`.
    void notifyReadable(int bytes, long stableOffset) {
        if (!waiting.isEmpty()) {
            waiting.removeIf(entry -> entry.waiter().isDone());
            waiting.forEach(entry -> {
                int more = entry.item().onBytesCommitted(bytes, stableOffset);
                if (more > 0) {
                    entry.waiter().onReadable(entry.item(), more);
                }
            });
        }
    }

    /// Makes all delayed fetches read again immediately, regardless of their minimum bytes.
    void wakeAll() {
        var woken = waiting;
        waiting = List.of();
        woken.forEach(entry -> entry.waiter().onReadable(entry.item(), Integer.MAX_VALUE));
    }

    void purgeCompleted() {
        if (!waiting.isEmpty()) {
            waiting.removeIf(entry -> entry.waiter().isDone());
            waiting = waiting.isEmpty() ? List.of() : waiting;
        }
    }
}
