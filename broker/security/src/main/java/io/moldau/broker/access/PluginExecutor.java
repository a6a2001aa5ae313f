package io.moldau.broker.access;

import io.moldau.env.FailureCauses;
import io.moldau.env.RepetitionLimiter;
import io.moldau.env.TimeLimitedExecutor;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls an authorizer or policy plug-in through its own [TimeLimitedExecutor], and logs failures.
public final class PluginExecutor implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(PluginExecutor.class);

    /// One CreateTopics request can contain 10,000 topics.
    private static final int QUEUED_MAX = 20_000;

    private final String setting;
    private final long timeoutMs;
    private final TimeLimitedExecutor pool;

    /// @param setting the setting that names the plug-in, for thread names and the log
    /// @param loader the context class loader of the calls
    /// @param timeoutMs the limit for one call, including its time in the queue
    public PluginExecutor(String setting, ClassLoader loader, int threads, long timeoutMs) {
        this.setting = setting;
        this.timeoutMs = timeoutMs;
        this.pool =
                new TimeLimitedExecutor(
                        setting.replace(".class.name", ""), loader, threads, QUEUED_MAX);
    }

    public long timeoutMs() {
        return timeoutMs;
    }

    /// Runs `call`. The future fails with whatever the call throws, including an `Error`; with a
    /// `TimeoutException` at the time limit, when the call is interrupted; or with a
    /// `RejectedExecutionException` if the queue is full.
    public <T> CompletableFuture<T> call(Callable<T> call) {
        return callAsync(() -> CompletableFuture.completedFuture(call.call()));
    }

    /// Like [#call], for a call that returns a future. The time limit includes that future.
    public <T> CompletableFuture<T> callAsync(Callable<CompletableFuture<T>> call) {
        return pool.call(call, timeoutMs)
                // Not on the plug-in's thread or the JVM's timer thread: callers continue here.
                .whenCompleteAsync(
                        (_, failure) -> {
                            if (failure != null) {
                                logFailure(FailureCauses.unwrap(failure));
                            }
                        },
                        Thread::startVirtualThread);
    }

    private void logFailure(Throwable cause) {
        RepetitionLimiter.atError(
                        LOGGER, "plug-in call failed", setting + cause.getClass().getName())
                .addKeyValue("setting", setting)
                .addKeyValue("timeoutMs", timeoutMs)
                .setCause(cause)
                .log();
    }

    /// Interrupts the calls in progress. Queued calls fail at their time limit.
    @Override
    public void close() {
        pool.shutdownNow();
    }
}
