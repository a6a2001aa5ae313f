package io.moldau.broker.backup.work;

import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs jobs in order, a few at a time and step by step, so that no thread is held between steps.
/// After a failure, the unfinished jobs stay in the queue and can be continued.
public final class Lanes<J> {
    private final Deque<J> jobs;
    private final Function<J, CompletableFuture<Boolean>> step;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private int running;
    private @Nullable Throwable failure;

    private Lanes(Deque<J> jobs, int count, Function<J, CompletableFuture<Boolean>> step) {
        this.jobs = jobs;
        this.running = count;
        this.step = step;
    }

    /// The future completes when no step is running. Until then the caller must not use `jobs`.
    ///
    /// @param step performs a job's next step on another thread, and returns true if it was the
    ///   last
    public static <J> CompletableFuture<Void> run(
            Deque<J> jobs, int count, Function<J, CompletableFuture<Boolean>> step) {
        var lanes = new Lanes<>(jobs, count, step);
        for (int i = 0; i < count; i++) {
            lanes.proceed(null, null);
        }
        return lanes.ended;
    }

    /// Loops while steps complete at once, which recursion would not survive.
    private void proceed(@Nullable J unfinished, @Nullable Throwable cause) {
        var job = next(unfinished, cause);
        while (job != null) {
            var current = job;
            var result = CompletableFuture.completedFuture(current).thenCompose(step);
            if (result.state() != Future.State.SUCCESS) {
                var _ =
                        result.whenComplete((isLast, error) ->
                                proceed(error == null && isLast ? null : current, error));
                return;
            }
            job = next(result.resultNow() ? null : current, null);
        }
    }

    private @Nullable J next(@Nullable J unfinished, @Nullable Throwable cause) {
        Throwable result;
        synchronized (this) {
            if (unfinished != null) {
                jobs.addFirst(unfinished);
            }
            failure = failure == null ? cause : failure;
            if (failure == null && !jobs.isEmpty()) {
                return jobs.removeFirst();
            }
            if (--running > 0) {
                return null;
            }
            result = failure;
        }
        var _ = result == null ? ended.complete(null) : ended.completeExceptionally(result);
        return null;
    }
}
