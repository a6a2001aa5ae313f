package io.moldau.broker.partition;

import java.util.LinkedHashMap;
import java.util.Map;

/// The delayed fetches of one partition. Confined to the partition's shard thread.
final class DelayedFetches {
    /// By owner, in arrival order.
    private Map<Object, Entry> waiting = Map.of();

    /// The size at which [#add] next removes completed fetches. It doubles, so that an addition
    /// takes constant time on average.
    private int purgeSize;

    private record Entry(FetchWaiter waiter, FetchItem item) {}

    /// Adds a waiter, replacing any previous waiter with the same owner.
    void add(FetchWaiter waiter, FetchItem item) {
        if (waiting.isEmpty()) {
            waiting = LinkedHashMap.newLinkedHashMap(1);
        }
        waiting.put(waiter.owner(), new Entry(waiter, item));
        if (waiting.size() > purgeSize) {
            removeCompleted();
        }
    }

    private void removeCompleted() {
        waiting.values().removeIf(entry -> entry.waiter().isDone());
        purgeSize = 2 * waiting.size();
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Returns true if any delayed fetch uses `read_committed`.
    boolean anyReadCommitted() {
        if (!waiting.isEmpty()) {
            for (var entry : waiting.values()) {
                if (entry.item().isReadCommitted()) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Notifies the waiters that `bytes` more bytes are readable. Fetches with `read_committed` can
    /// read only up to `stableOffset`.
    void notifyReadable(int bytes, long stableOffset) {
        if (!waiting.isEmpty()) {
            removeCompleted();
            for (var entry : waiting.values()) {
                int more = entry.item().onBytesCommitted(bytes, stableOffset);
                if (more > 0) {
                    entry.waiter().onReadable(entry.item(), more);
                }
            }
        }
    }

    /// Makes all delayed fetches read again immediately, regardless of their minimum bytes.
    void wakeAll() {
        var woken = waiting.values();
        waiting = Map.of();
        woken.forEach(entry -> entry.waiter().onReadable(entry.item(), Integer.MAX_VALUE));
    }

    void purgeCompleted() {
        if (!waiting.isEmpty()) {
            removeCompleted();
            waiting = waiting.isEmpty() ? Map.of() : waiting;
        }
    }
}
