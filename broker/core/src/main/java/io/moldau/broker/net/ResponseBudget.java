package io.moldau.broker.net;

import io.moldau.broker.shard.ResponseMemory;
import io.moldau.env.MemoryAccount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.ApiKeys;

/// Limits the memory that all connections hold for large requests in progress and for unsent
/// responses. As it fills, the node reacts in steps:
///
/// | Used | Reaction |
/// |---|---|
/// | Any | A fetch copies no more records than it leaves room for below three quarters |
/// | Half | Responses are written in small chunks |
/// | Two thirds | [ConnectionMonitor] closes stalled readers |
/// | All | Large requests wait, in arrival order |
///
/// A fetch holds its memory while it waits for records. Large fetches therefore have a queue of
/// their own, and together get half of the budget. Small requests never wait. Thread-safe.
final class ResponseBudget {
    private final MemoryAccount account;
    private final Lane fetches;
    private final Lane others;

    private record Waiter(Share share, long bytes, CompletableFuture<Void> admitted) {}

    ResponseBudget(MemoryAccount account) {
        this.account = account;
        this.fetches = new Lane(account.limitBytes() / 2);
        this.others = new Lane(account.limitBytes());
    }

    /// The large requests of one kind, which are admitted in order.
    private final class Lane {
        private final MemoryAccount admitted;
        private final Deque<Waiter> queue = new ArrayDeque<>(); // Guarded by itself.
        private volatile int waiters;

        Lane(long bytesMax) {
            this.admitted = new MemoryAccount(bytesMax);
        }

        boolean tryReserve(Share share, long bytes) {
            if (!admitted.tryReserve(bytes, totalBytesMax(admitted, bytes))) {
                return false;
            }
            boolean fits = share.tryReserve(bytes, totalBytesMax(account, bytes));
            admitted.release(fits ? 0 : bytes);
            return fits;
        }

        /// A request of any size fits once a quarter of the limit is free.
        private static long totalBytesMax(MemoryAccount limited, long bytes) {
            return limited.limitBytes() + Math.max(0, bytes - limited.limitBytes() / 4);
        }

        CompletableFuture<Void> enqueue(Share share, long bytes) {
            var waiter = new Waiter(share, bytes, new CompletableFuture<>());
            synchronized (queue) {
                queue.addLast(waiter);
                waiters = queue.size();
            }
            admitWaiters(); // The last holder may have released before this waiter was visible.
            return waiter.admitted();
        }

        void admitWaiters() {
            if (waiters == 0) {
                return;
            }
            List<Waiter> ready = new ArrayList<>(0);
            synchronized (queue) {
                while (!queue.isEmpty()
                        && tryReserve(queue.getFirst().share(), queue.getFirst().bytes())) {
                    ready.add(queue.removeFirst());
                }
                waiters = queue.size();
            }
            ready.forEach(waiter -> waiter.admitted().complete(null));
        }
    }

    private Lane laneOf(ApiKeys api) {
        return api == ApiKeys.FETCH || api == ApiKeys.SHARE_FETCH ? fetches : others;
    }

    /// The part of the budget that one connection holds.
    final class Share implements ResponseMemory {
        private final AtomicLong heldBytes = new AtomicLong();

        /// When the socket stopped accepting the current write, or 0.
        private volatile long blockedNanos;

        @Override
        public boolean tryReserve(long bytes) {
            long limit = account.limitBytes();
            return tryReserve(bytes, limit - limit / 4 - heldBytes.get());
        }

        private boolean tryReserve(long bytes, long totalBytesMax) {
            boolean reserved = account.tryReserve(bytes, totalBytesMax);
            if (reserved) {
                heldBytes.addAndGet(bytes);
            }
            return reserved;
        }

        @Override
        public void reserve(long bytes) {
            account.reserve(bytes);
            heldBytes.addAndGet(bytes);
        }

        @Override
        public void release(long bytes) {
            if (bytes > 0) {
                heldBytes.addAndGet(-bytes);
                account.release(bytes);
                admitWaiters();
            }
        }

        /// Reserves the memory of a large request, unless it would have to wait.
        boolean tryAdmit(ApiKeys api, long bytes) {
            var lane = laneOf(api);
            return lane.waiters == 0 && lane.tryReserve(this, bytes);
        }

        /// Completes, on any thread, when the memory of a large request is reserved.
        CompletableFuture<Void> admit(ApiKeys api, long bytes) {
            return tryAdmit(api, bytes)
                    ? CompletableFuture.completedFuture(null)
                    : laneOf(api).enqueue(this, bytes);
        }

        /// Like [#admit], without a wait and even above the limit.
        void admitAtOnce(ApiKeys api, long bytes) {
            laneOf(api).admitted.reserve(bytes);
            reserve(bytes);
        }

        void releaseAdmitted(ApiKeys api, long bytes) {
            if (bytes > 0) {
                laneOf(api).admitted.release(bytes);
                release(bytes);
            }
        }

        /// Returns true if waiting fetches hold over half of what they may.
        boolean areFetchesCrowded() {
            return fetches.admitted.usedBytes() > fetches.admitted.limitBytes() / 2;
        }

        void setBlocked(boolean isBlocked) {
            blockedNanos = isBlocked ? System.nanoTime() : 0;
        }

        /// Returns true if the client has not accepted a chunk that was written before `nanos`.
        boolean isStalledSince(long nanos) {
            long sinceNanos = blockedNanos;
            return sinceNanos != 0 && sinceNanos - nanos <= 0;
        }

        long heldBytes() {
            return heldBytes.get();
        }

        boolean isScarce() {
            return excessBytes() > 0;
        }
    }

    /// Admits the waiters that fit. Releases do this, and the monitor, because an attempt that
    /// fails holds memory for a moment.
    void admitWaiters() {
        others.admitWaiters();
        fetches.admitWaiters();
    }

    /// Returns the used bytes above half of the limit, which may be negative.
    long excessBytes() {
        return account.usedBytes() - account.limitBytes() / 2;
    }

    /// Returns true if fetches are down to a fraction of their size.
    boolean isExhausted() {
        return account.usedBytes() > account.limitBytes() / 3 * 2;
    }

    int waiters() {
        return fetches.waiters + others.waiters;
    }
}
