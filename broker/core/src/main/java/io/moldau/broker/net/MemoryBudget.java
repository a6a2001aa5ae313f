package io.moldau.broker.net;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Limits the total memory that the request frames of all connections hold.
///
/// A frame reserves the capacity of its buffer, and reserves more as the buffer grows. If a
/// reservation fails, the connection is queued and is not read until the memory is granted. Frames
/// that already hold memory go first, because they release it only when they complete. If waiters
/// hold all reserved memory they would deadlock, so the first waiter may then exceed the limit
/// until its frame completes. At most one frame exceeds the limit at a time, which also admits a
/// frame that is larger than the whole budget.
///
/// Thread-safe. While there are no waiters, reserving and releasing each take one atomic operation.
final class MemoryBudget {
    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();
    private final Deque<Waiter> waiters = new ArrayDeque<>(); // Guarded by itself.
    private long heldByWaiters; // Guarded by the queue's lock.
    private volatile boolean hasWaiters;

    MemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// A queued reservation.
    ///
    /// @param held the bytes that the frame has already reserved and keeps while it waits
    /// @param loop runs `granted` after the bytes have been reserved
    private record Waiter(long bytes, long held, Executor loop, Runnable granted) {
        @Override
        public boolean equals(@Nullable Object other) {
            return this == other; // Waiters with equal fields are distinct.
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(this);
        }
    }

    /// Reserves `bytes` unless that would exceed the limit or overtake a waiter.
    boolean tryReserve(long bytes) {
        return !hasWaiters && reserve(bytes, 0);
    }

    /// Reserves `bytes` more for a frame that already holds memory, unless that would exceed the
    /// limit.
    boolean tryReserveMore(long bytes) {
        return reserve(bytes, 0);
    }

    /// @param blockedBytes the bytes that waiters hold; the limit may be exceeded if no other bytes
    ///   are reserved
    private boolean reserve(long bytes, long blockedBytes) {
        while (true) {
            long before = used.get();
            if (before != blockedBytes && before + bytes > bytesMax) {
                return false;
            }
            if (used.compareAndSet(before, before + bytes)) {
                return true;
            }
        }
    }

    /// Queues a reservation of `bytes`, and runs `granted` on `loop` once they are reserved.
    ///
    /// @param held the bytes that the frame already holds; if positive, it goes to the head of the
    ///   queue
    /// @return a handle that cancels the reservation
    PendingReservation enqueue(long bytes, long held, Executor loop, Runnable granted) {
        var waiter = new Waiter(bytes, held, loop, granted);
        synchronized (waiters) {
            if (held > 0) {
                waiters.addFirst(waiter);
            } else {
                waiters.addLast(waiter);
            }
            heldByWaiters += held;
            hasWaiters = true;
        }
        grant(); // The last holder may have released its bytes before this waiter was visible.
        return () -> cancel(waiter);
    }

    /// Cancels a queued reservation. Returns true if it was cancelled, and false if it had already
    /// been granted.
    @FunctionalInterface
    interface PendingReservation {
        boolean cancel();
    }

    private boolean cancel(Waiter waiter) {
        boolean cancelled;
        synchronized (waiters) {
            cancelled = waiters.remove(waiter);
            heldByWaiters -= cancelled ? waiter.held() : 0;
            hasWaiters = !waiters.isEmpty();
        }
        grant(); // The next waiter may need less.
        return cancelled;
    }

    void release(long bytes) {
        used.addAndGet(-bytes);
        if (hasWaiters) {
            grant();
        }
    }

    private void grant() {
        List<Waiter> granted = new ArrayList<>(0);
        synchronized (waiters) {
            while (!waiters.isEmpty() && reserve(waiters.peekFirst().bytes(), heldByWaiters)) {
                heldByWaiters -= waiters.peekFirst().held();
                granted.add(waiters.pollFirst());
            }
            hasWaiters = !waiters.isEmpty();
        }
        granted.forEach(waiter -> waiter.loop().execute(waiter.granted()));
    }

    boolean hasWaiters() {
        return hasWaiters;
    }

    long usedBytes() {
        return used.get();
    }
}
