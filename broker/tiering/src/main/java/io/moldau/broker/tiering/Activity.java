package io.moldau.broker.tiering;

import io.moldau.broker.tiering.read.StoreCalls.Call;
import io.moldau.env.Clock;
import io.moldau.env.ExponentialBackoff;
import io.moldau.env.FailureCauses;
import io.moldau.env.RepetitionLimiter;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A kind of background work of which one attempt runs at a time, with an exponential backoff after
/// failures. Thread-safe.
public final class Activity {
    private static final Logger LOGGER = LoggerFactory.getLogger(Activity.class);
    private static final long BACKOFF_MS_MIN = 500;
    private static final long BACKOFF_MS_MAX = 15_000;

    private final String name;
    private final Object subject;
    private final Clock clock;
    private boolean isRunning;
    private long notBeforeMs = Long.MIN_VALUE;
    private final ExponentialBackoff backoff =
            new ExponentialBackoff(BACKOFF_MS_MIN, BACKOFF_MS_MAX);
    private @Nullable TieringFailure failure;

    /// @param name completes the sentence "failed to"
    /// @param subject the partition or the store that the work is for
    public Activity(String name, Object subject, Clock clock) {
        this.name = name;
        this.subject = subject;
        this.clock = clock;
    }

    /// Runs a blocking call on `executor`.
    public static <T> CompletableFuture<T> call(Executor executor, Call<T> call) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return call.call();
                        } catch (IOException e) {
                            throw new CompletionException(e);
                        }
                    },
                    executor);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    public synchronized boolean isReady() {
        return !isRunning && clock.monotonicMs() >= notBeforeMs;
    }

    /// Starts an attempt if [#isReady()].
    ///
    /// @param onSuccess runs on any thread
    public void start(Supplier<CompletableFuture<?>> attempt, Runnable onSuccess) {
        synchronized (this) {
            if (!isReady()) {
                return;
            }
            isRunning = true;
        }
        var _ =
                CompletableFuture.completedFuture(attempt)
                        .thenCompose(Supplier::get)
                        .whenComplete((_, cause) -> {
                            onEnded(cause == null ? null : FailureCauses.unwrap(cause));
                            if (cause == null) {
                                onSuccess.run();
                            }
                        });
    }

    private synchronized void onEnded(@Nullable Throwable cause) {
        isRunning = false;
        if (cause == null) {
            clearFailure();
            return;
        }
        notBeforeMs = clock.monotonicMs() + backoff.nextDelayMs();
        // The quorum has rejected a command because the metadata changed, or the node is stopping.
        if (cause instanceof ApiException || cause instanceof RejectedExecutionException) {
            return;
        }
        var reason =
                cause instanceof IOException ? cause.getMessage() : FailureCauses.describe(cause);
        failure =
                new TieringFailure(
                        name,
                        subject.toString(),
                        reason,
                        failure == null ? clock.wallMs() : failure.sinceMs());
        RepetitionLimiter.atWarn(LOGGER, "failed to " + name + "; retrying", name)
                .addKeyValue("subject", subject)
                .addKeyValue("reason", reason)
                .log();
    }

    /// Forgets the failures, because the work is no longer due.
    public synchronized void clearFailure() {
        failure = null;
        backoff.reset();
    }

    /// Returns null unless the last attempt has failed.
    public synchronized @Nullable TieringFailure failure() {
        return failure;
    }
}
