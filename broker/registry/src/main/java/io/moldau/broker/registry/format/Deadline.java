package io.moldau.broker.registry.format;

import io.moldau.env.Clock;
import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// Bounds the time and the memory that one request spends on schemas. Not thread-safe.
@NullMarked
public final class Deadline {
    public static final long MEMORY_BYTES_MAX = 128 << 20;

    private static final int STEPS_PER_TURN = 1024;
    private static final int RESERVATION_BYTES_MIN = 64 << 10;

    private final Clock clock;
    private final Duration limit;
    private final long endNanos;
    private final LongConsumer reserve;
    private long steps;
    private long heldBytes;
    private long reservedBytes;

    public Deadline(Clock clock, Duration limit) {
        this(clock, limit, _ -> {});
    }

    /// @param reserve is given each increase of the peak of the memory, in bytes, and may throw
    public Deadline(Clock clock, Duration limit, LongConsumer reserve) {
        this.reserve = reserve;
        this.clock = clock;
        this.limit = limit;
        this.endNanos = clock.monotonicNanos() + limit.toNanos();
    }

    /// Counts a small piece of work.
    public void step() {
        step(1);
    }

    public void step(long count) {
        steps += count;
        if (steps >= STEPS_PER_TURN) {
            steps = 0;
            check();
        }
    }

    /// Counts memory before it is allocated.
    public void hold(long bytes) {
        heldBytes += bytes;
        if (heldBytes > MEMORY_BYTES_MAX) {
            throw new CheckLimitException(
                    "Checking the schema needs more than the limit of %s MB of memory. Simplify it and its references."
                            .formatted(MEMORY_BYTES_MAX >> 20));
        }
        if (heldBytes > reservedBytes) {
            long more = Math.max(heldBytes - reservedBytes, RESERVATION_BYTES_MIN);
            reserve.accept(more);
            reservedBytes += more;
        }
    }

    public void release(long bytes) {
        heldBytes -= bytes;
    }

    /// Runs work whose result is small, and then releases the memory that it holds.
    public <T> T scoped(Supplier<T> work) {
        long before = heldBytes;
        try {
            return work.get();
        } finally {
            heldBytes = before;
        }
    }

    /// Also yields, because nothing preempts a virtual thread.
    @SuppressWarnings("ThreadPriorityCheck")
    public void check() {
        if (clock.monotonicNanos() - endNanos > 0) {
            throw new CheckLimitException(
                    "Checking the schema takes longer than the limit of %s s. Simplify it, or set the subject's compatibility to NONE or to a level that is not transitive."
                            .formatted(limit.toSeconds()));
        }
        if (Thread.currentThread().isVirtual()) {
            Thread.yield();
        }
    }
}
