package io.moldau.broker.tiering;

import io.moldau.broker.replica.ReplicationThrottle;
import io.moldau.env.Clock;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/// Limits a node's concurrent uploads and their rate. Partitions get their turns in order, and hold
/// no file while they wait. Thread-safe.
public final class UploadSlots {
    private final ReplicationThrottle rate;
    private final Clock clock;
    private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private int free;

    public UploadSlots(int count, ReplicationThrottle rate, Clock clock) {
        this.free = count;
        this.rate = rate;
        this.clock = clock;
    }

    /// Completes when the caller has a slot, which it must release.
    public CompletableFuture<Void> acquire() {
        var slot = new CompletableFuture<Void>();
        synchronized (this) {
            waiting.add(slot);
        }
        grant();
        return slot;
    }

    public void release(long uploadedBytes) {
        synchronized (this) {
            free++;
            rate.consume(uploadedBytes, clock.monotonicNanos());
        }
        grant();
    }

    /// Must also be called periodically, for the rate limit.
    public void grant() {
        while (true) {
            CompletableFuture<Void> slot;
            synchronized (this) {
                if (free == 0 || waiting.isEmpty() || rate.delayMs(clock.monotonicNanos()) > 0) {
                    return;
                }
                free--;
                slot = waiting.remove();
            }
            slot.complete(null);
        }
    }
}
