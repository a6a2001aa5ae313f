package io.moldau.broker.validation;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Lets any number of batches wait until this node has caught up with the quorum, with one read
/// barrier at a time and a pause after each. Barriers are numbered from 1, and one serves the
/// batches that arrived before it started. Thread-safe.
@NullMarked
final class SharedBarrier {
    /// Limits a node to 50 barriers per second.
    static final long PAUSE_MS = 20;

    private static final long TIMEOUT_MS = 5_000;

    private final Supplier<CompletableFuture<?>> barrier;
    private final Executor afterPause;
    private volatile long started;
    private volatile long succeeded;
    private CompletableFuture<?> latest = CompletableFuture.completedFuture(null);

    /// Completes with the barrier that starts after the pause. Null while nobody needs that one.
    private @Nullable CompletableFuture<@Nullable Void> next;

    /// True during a barrier and its pause.
    private boolean isBusy;

    /// @param afterPause runs a task after [#PAUSE_MS]
    SharedBarrier(Supplier<CompletableFuture<?>> barrier, Executor afterPause) {
        this.barrier = barrier;
        this.afterPause = afterPause;
    }

    /// Returns the number of the first barrier that serves a batch which arrives now.
    long nextNumber() {
        return started + 1;
    }

    /// Returns true if that barrier or a later one has succeeded.
    boolean hasPassed(long number) {
        return succeeded >= number;
    }

    /// Completes normally when that barrier or a later one has succeeded or failed.
    CompletableFuture<?> await(long number) {
        CompletableFuture<?> result;
        synchronized (this) {
            if (started >= number) {
                return latest;
            }
            if (next == null) {
                next = new CompletableFuture<>();
            }
            result = next;
            if (isBusy) {
                return result;
            }
            isBusy = true;
        }
        startNext();
        return result;
    }

    private void startNext() {
        CompletableFuture<@Nullable Void> result;
        long number;
        synchronized (this) {
            result = next;
            next = null;
            if (result == null) {
                isBusy = false;
                return;
            }
            latest = result;
            number = started + 1;
            started = number;
        }
        var _ =
                CompletableFuture.completedFuture(barrier)
                        .thenCompose(each -> each.get().thenRun(() -> {}))
                        .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .whenComplete((_, failure) -> {
                            if (failure == null) {
                                succeeded = number;
                            }
                            afterPause.execute(this::startNext);
                            result.complete(null);
                        });
    }
}
