package io.moldau.chaos.proxy;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/// Holds the current impairments of a link, and delays or blocks data accordingly. Thread-safe.
final class TrafficShaper {
    private static final int SLICES_PER_S = 20;
    private static final int SLICE_BYTES_MIN = 64;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final List<Impairment> impairments = new ArrayList<>();
    private final Map<ProxyDirection, Long> freeAtNanos = new EnumMap<>(ProxyDirection.class);
    private volatile Impairment current = Impairment.NONE;

    Impairment current() {
        return current;
    }

    void add(Impairment impairment) {
        change(() -> impairments.add(impairment));
    }

    /// Removes one impairment that was added by [#add].
    void remove(Impairment impairment) {
        change(() -> impairments.remove(impairment));
    }

    private void change(Runnable change) {
        lock.lock();
        try {
            change.run();
            current = impairments.stream().reduce(Impairment.NONE, Impairment::and);
            freeAtNanos.clear();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// Wakes the waiting threads, so that they check their conditions again.
    void wakeWaiters() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// Returns the maximum size of one write. A throttled link forwards data in small slices.
    int writeBytesMax() {
        long rate = current.bytesPerSecond();
        return rate == 0
                ? Integer.MAX_VALUE
                : Math.clamp(rate / SLICES_PER_S, SLICE_BYTES_MIN, Integer.MAX_VALUE);
    }

    /// Returns the earliest delivery time of data that is read now.
    long dueNanos() {
        var impairment = current;
        long delayMs = impairment.delayMs();
        if (impairment.jitterMs() > 0) {
            delayMs += ThreadLocalRandom.current().nextLong(impairment.jitterMs() + 1);
        }
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs);
    }

    /// Blocks until `bytes` bytes may be forwarded and `dueNanos` has passed, or until the
    /// connection is closed.
    void awaitPermit(ProxyDirection direction, int bytes, long dueNanos, BooleanSupplier isOpen)
            throws InterruptedException {
        lock.lock();
        try {
            // Bandwidth is reserved only once. Later callers wait until this reservation has
            // elapsed.
            long reservedUntilNanos = 0;
            while (isOpen.getAsBoolean()) {
                if (current.blocks(direction)) {
                    changed.await();
                    continue;
                }
                if (reservedUntilNanos == 0) {
                    reservedUntilNanos = reserveBandwidth(direction, bytes);
                }
                long untilNanos =
                        current.bytesPerSecond() == 0
                                ? dueNanos
                                : laterOf(reservedUntilNanos, dueNanos);
                long waitNanos = untilNanos - System.nanoTime();
                if (waitNanos <= 0) {
                    return;
                }
                changed.awaitNanos(waitNanos);
            }
        } finally {
            lock.unlock();
        }
    }

    private long reserveBandwidth(ProxyDirection direction, int bytes) {
        long nowNanos = System.nanoTime();
        long rate = current.bytesPerSecond();
        if (rate == 0) {
            return nowNanos;
        }
        long from = laterOf(freeAtNanos.getOrDefault(direction, nowNanos), nowNanos);
        long until = from + (long) (bytes * 1e9 / rate);
        freeAtNanos.put(direction, until);
        return until;
    }

    private static long laterOf(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
