package io.moldau.chaos.fault;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// The deadline of a step that changes a member. It is renewed if replicas have left the node,
/// because their number, and so the time to move them, grows with the length of a run.
@NullMarked
final class StepDeadline {
    private final long timeoutNanos;
    private final LongSupplier clock;
    private final Supplier<OptionalInt> replicaCounter;
    private long startNanos;
    private OptionalInt replicas = OptionalInt.empty();

    /// @param clock in nanoseconds
    /// @param replicaCounter counts the node's replicas; empty if the cluster does not respond
    StepDeadline(Duration timeout, LongSupplier clock, Supplier<OptionalInt> replicaCounter) {
        this.timeoutNanos = timeout.toNanos();
        this.clock = clock;
        this.replicaCounter = replicaCounter;
        startNanos = clock.getAsLong();
    }

    /// Is called after each failed attempt.
    boolean hasPassed() {
        if (clock.getAsLong() - startNanos <= timeoutNanos) {
            if (replicas.isEmpty()) {
                replicas = replicaCounter.get();
            }
            return false;
        }
        var remaining = replicaCounter.get();
        if (remaining.orElse(Integer.MAX_VALUE) >= replicas.orElse(0)) {
            return true;
        }
        replicas = remaining;
        startNanos = clock.getAsLong();
        return false;
    }
}
