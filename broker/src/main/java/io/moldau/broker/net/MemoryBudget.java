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
    private final Deque<Waiter> line = new ArrayDeque<>(); // Guarded by itself.
    private long heldInLine; // Guarded by the queue's lock.
    private volatile boolean anyoneWaits;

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
    boolean tryTake(long bytes) {
        return !anyoneWaits && take(bytes, 0);
    }

    /// Reserves `bytes` more for a frame that already holds memory, unless that would exceed the
    /// limit.
    boolean tryTakeMore(long bytes) {
        return take(bytes, 0);
    }

    /// @param idle the bytes that waiters hold; the limit may be exceeded if no other bytes are
    ///     reserved
    private boolean take(long bytes, long idle) {
        while (true) {
            long before = used.get();
            if (before != idle && before + bytes > bytesMax) {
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
    ///     queue
    /// @return a handle that cancels the reservation
    Leave await(long bytes, long held, Executor loop, Runnable granted) {
        var waiter = new Waiter(bytes, held, loop, granted);
        synchronized (line) {
            if (held > 0) {
                line.addFirst(waiter);
            } else {
                line.addLast(waiter);
            }
            heldInLine += held;
            anyoneWaits = true;
        }
        grant(); // The last holder may have released its bytes before this waiter was visible.
        return () -> leave(waiter);
    }

    /// Cancels a queued reservation. Returns true if it was cancelled, and false if it had already
    /// been granted.
    @FunctionalInterface
    interface Leave {
        boolean leave();
    }

    private boolean leave(Waiter waiter) {
        boolean left;
        synchronized (line) {
            left = line.remove(waiter);
            heldInLine -= left ? waiter.held() : 0;
            anyoneWaits = !line.isEmpty();
        }
        grant(); // The next waiter may need less.
        return left;
    }

    void giveBack(long bytes) {
        used.addAndGet(-bytes);
        if (anyoneWaits) {
            grant();
        }
    }

    private void grant() {
        List<Waiter> granted = new ArrayList<>(0);
        synchronized (line) {
            while (!line.isEmpty() && take(line.peekFirst().bytes(), heldInLine)) {
                heldInLine -= line.peekFirst().held();
                granted.add(line.pollFirst());
            }
            anyoneWaits = !line.isEmpty();
        }
        granted.forEach(waiter -> waiter.loop().execute(waiter.granted()));
    }

    boolean anyoneWaits() {
        return anyoneWaits;
    }

    long usedBytes() {
        return used.get();
    }
}
