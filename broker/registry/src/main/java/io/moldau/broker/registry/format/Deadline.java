package io.moldau.broker.registry.format;

import io.moldau.env.Clock;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/// Bounds the time that one request spends on schemas. Not thread-safe.
@NullMarked
public final class Deadline {
    private static final int STEPS_PER_TURN = 1024;

    private final Clock clock;
    private final Duration limit;
    private final long endNanos;
    private int steps;

    public Deadline(Clock clock, Duration limit) {
        this.clock = clock;
        this.limit = limit;
        this.endNanos = clock.monotonicNanos() + limit.toNanos();
    }

    /// Counts a small piece of work.
    public void step() {
        step(1);
    }

    public void step(int count) {
        steps += count;
        if (steps >= STEPS_PER_TURN) {
            steps = 0;
            check();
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
