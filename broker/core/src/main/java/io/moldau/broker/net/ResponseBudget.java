package io.moldau.broker.net;

import io.moldau.broker.shard.ResponseMemory;
import io.moldau.env.MemoryAccount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the memory that all connections hold for large requests in progress and for unsent
/// responses. As it fills, the node reacts in steps:
///
/// | Used | Reaction |
/// |---|---|
/// | Any | A fetch copies no more records than it leaves room for below three quarters |
/// | Half | Responses are written in small chunks, and [ConnectionMonitor] closes stalled readers |
/// | All | Large requests wait, in arrival order |
///
/// Small requests never wait. Thread-safe.
final class ResponseBudget {
    private final MemoryAccount account;
    private final Deque<Waiter> queue = new ArrayDeque<>(); // Guarded by itself.
    private volatile int waiters;

    private record Waiter(Share share, long bytes, CompletableFuture<Void> admitted) {}

    ResponseBudget(MemoryAccount account) {
        this.account = account;
    }

    /// The part of the budget that one connection holds.
    final class Share implements ResponseMemory {
        private final AtomicLong heldBytes = new AtomicLong();
        private volatile long progressNanos;

        @Override
        public boolean tryReserve(long bytes) {
            long limit = account.limitBytes();
            return tryReserve(bytes, limit - limit / 4 - heldBytes.get());
        }

        private boolean tryReserve(long bytes, long totalBytesMax) {
            boolean reserved = account.tryReserve(bytes, totalBytesMax);
            if (reserved) {
                onReserved(bytes);
            }
            return reserved;
        }

        @Override
        public void reserve(long bytes) {
            account.reserve(bytes);
            onReserved(bytes);
        }

        private void onReserved(long bytes) {
            if (heldBytes.getAndAdd(bytes) == 0) {
                onProgress();
            }
        }

        @Override
        public void release(long bytes) {
            if (bytes > 0) {
                heldBytes.addAndGet(-bytes);
                account.release(bytes);
                if (waiters > 0) {
                    admitWaiters();
                }
            }
        }

        /// Reserves the memory of a large request, unless it would have to wait.
        boolean tryAdmit(long bytes) {
            return waiters == 0 && fits(bytes);
        }

        /// Completes, on any thread, when the memory of a large request is reserved.
        CompletableFuture<Void> admit(long bytes) {
            if (tryAdmit(bytes)) {
                return CompletableFuture.completedFuture(null);
            }
            var waiter = new Waiter(this, bytes, new CompletableFuture<>());
            synchronized (queue) {
                queue.addLast(waiter);
                waiters = queue.size();
            }
            admitWaiters(); // The last holder may have released before this waiter was visible.
            return waiter.admitted();
        }

        /// A request of any size is admitted once a quarter of the budget is free.
        private boolean fits(long bytes) {
            long limit = account.limitBytes();
            return tryReserve(bytes, limit + Math.max(0, bytes - limit / 4));
        }

        /// Records that the client has received more of its responses.
        void onProgress() {
            progressNanos = System.nanoTime();
        }

        /// Returns true if the connection has held memory without progress since `nanos`.
        boolean isStalledSince(long nanos) {
            return heldBytes.get() > 0 && progressNanos - nanos <= 0;
        }

        long heldBytes() {
            return heldBytes.get();
        }

        boolean isScarce() {
            return excessBytes() > 0;
        }
    }

    /// Admits the waiters that fit. Releases do this, and the monitor, in case the limit has
    /// changed.
    void admitWaiters() {
        List<Waiter> admitted = new ArrayList<>(0);
        synchronized (queue) {
            while (!queue.isEmpty() && queue.peekFirst().share().fits(queue.peekFirst().bytes())) {
                admitted.add(queue.pollFirst());
            }
            waiters = queue.size();
        }
        admitted.forEach(waiter -> waiter.admitted().complete(null));
    }

    /// Returns the used bytes above half of the limit, which may be negative.
    long excessBytes() {
        return account.usedBytes() - account.limitBytes() / 2;
    }

    /// Returns true if fetches are down to a fraction of their size, or large requests wait.
    boolean isExhausted() {
        return waiters > 0 || account.usedBytes() > account.limitBytes() / 3 * 2;
    }

    int waiters() {
        return waiters;
    }
}
