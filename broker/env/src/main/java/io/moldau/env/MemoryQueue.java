package io.moldau.env;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Lets background tasks take turns in a [MemoryAccount]. A task that does not fit waits for the
/// earlier ones, and then runs alone, even above the limit. Thread-safe.
@NullMarked
public final class MemoryQueue {
    private final MemoryAccount account;
    private final Queue<Reservation> waiting = new ArrayDeque<>();
    private int holders;

    public MemoryQueue(MemoryAccount account) {
        this.account = account;
    }

    /// The memory of one task.
    public final class Reservation implements AutoCloseable {
        private final CompletableFuture<Reservation> granted = new CompletableFuture<>();
        private long bytes;
        private boolean isClosed;

        private Reservation(long bytes) {
            this.bytes = bytes;
        }

        /// Releases what exceeds `remainingBytes`.
        public void shrinkTo(long remainingBytes) {
            synchronized (MemoryQueue.this) {
                account.release(Math.max(0, bytes - remainingBytes));
                bytes = Math.min(bytes, remainingBytes);
            }
            grant();
        }

        @Override
        public void close() {
            synchronized (MemoryQueue.this) {
                holders -= isClosed ? 0 : 1;
                isClosed = true;
            }
            shrinkTo(0);
        }
    }

    /// Completes on this thread, or on one that releases memory.
    public CompletableFuture<Reservation> reserve(long bytes) {
        var reservation = new Reservation(bytes);
        synchronized (this) {
            waiting.add(reservation);
        }
        grant();
        return reservation.granted;
    }

    private void grant() {
        for (var next = takeNext(); next != null; next = takeNext()) {
            next.granted.complete(next);
        }
    }

    private synchronized @Nullable Reservation takeNext() {
        var next = waiting.peek();
        if (next == null
                || !account.tryReserve(
                        next.bytes, holders == 0 ? Long.MAX_VALUE : account.limitBytes())) {
            return null;
        }
        holders++;
        return waiting.remove();
    }
}
