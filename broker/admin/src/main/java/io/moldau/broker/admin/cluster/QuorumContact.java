package io.moldau.broker.admin.cluster;

import io.moldau.env.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Confirms with the metadata quorum that this node's metadata is current. A node that is cut off,
/// or was paused, cannot tell that from its own state. Concurrent users share one read barrier, and
/// nothing runs in the background. Thread-safe.
@NullMarked
public final class QuorumContact {
    /// How long a confirmation is valid.
    private static final long VALID_MS = 1_000;

    /// How long the first request without a confirmation waits, which covers an election.
    private static final long FIRST_WAIT_MS = 2_000;

    /// How long later requests wait, so that a node that is cut off still responds quickly.
    private static final long LATER_WAIT_MS = 250;

    private final Supplier<CompletableFuture<?>> barrier;
    private final Clock clock;

    private @Nullable CompletableFuture<Boolean> attempt;
    private long attemptStartMs;

    /// The start of the first attempt since the last successful one.
    private long unconfirmedSinceMs;

    public QuorumContact(Supplier<CompletableFuture<?>> barrier, Clock clock) {
        this.barrier = barrier;
        this.clock = clock;
    }

    /// Returns false if the quorum has not confirmed the metadata. Blocks for up to 2 s.
    public boolean confirm() {
        return nextResult().join();
    }

    private synchronized CompletableFuture<Boolean> nextResult() {
        long nowMs = clock.monotonicMs();
        boolean hasSucceeded = attempt != null && attempt.getNow(false);
        if (attempt == null || attempt.isDone()) {
            if (hasSucceeded && nowMs - attemptStartMs < VALID_MS) {
                return CompletableFuture.completedFuture(true);
            }
            if (attempt == null || hasSucceeded) {
                unconfirmedSinceMs = nowMs;
            }
            attemptStartMs = nowMs;
            attempt = barrier.get().handle((_, failure) -> failure == null);
        }
        long waitMs = Math.max(LATER_WAIT_MS, unconfirmedSinceMs + FIRST_WAIT_MS - nowMs);
        return attempt.copy().completeOnTimeout(false, waitMs, TimeUnit.MILLISECONDS);
    }
}
