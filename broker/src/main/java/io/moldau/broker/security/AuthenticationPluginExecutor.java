package io.moldau.broker.security;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.moldau.broker.config.InvalidSettingException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the calls of one plug-in on a bounded number of its own threads, each with a time limit.
///
/// A plug-in that blocks therefore delays only the connections that need it. Idle threads end, so
/// an instance needs no shutdown.
final class AuthenticationPluginExecutor implements Executor {
    private static final Logger LOGGER =
            LoggerFactory.getLogger(AuthenticationPluginExecutor.class);

    private static final int THREADS_MAX = 16;
    private static final int QUEUED_MAX = 10_000;
    private static final long IDLE_SECONDS = 10;
    private static final long CONFIGURE_TIMEOUT_MS = 120_000;
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    private final ThreadPoolExecutor threads;
    private final long timeoutMs;

    /// @param loader the context class loader of the threads
    /// @param timeoutMs the limit of [#call], including the time in the queue
    AuthenticationPluginExecutor(ClassLoader loader, long timeoutMs) {
        this.timeoutMs = timeoutMs;
        var factory = Thread.ofPlatform().name("authentication-", 0).daemon(true).factory();
        threads =
                new ThreadPoolExecutor(
                        THREADS_MAX,
                        THREADS_MAX,
                        IDLE_SECONDS,
                        SECONDS,
                        new LinkedBlockingQueue<>(QUEUED_MAX),
                        task -> {
                            var thread = factory.newThread(task);
                            thread.setContextClassLoader(loader);
                            return thread;
                        });
        threads.allowCoreThreadTimeOut(true);
    }

    /// Never blocks. The result fails with whatever `action` throws, or with a [TimeoutException],
    /// after which the call is interrupted and its outcome is discarded.
    <T> CompletableFuture<T> call(Callable<T> action) {
        return call(action, timeoutMs);
    }

    private <T> CompletableFuture<T> call(Callable<T> action, long limitMs) {
        var result = new CompletableFuture<T>();
        var task = new FutureTask<>(() -> complete(result, action), null);
        try {
            threads.execute(task);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(
                    new TimeoutException(
                            "%s calls of the plug-in are already waiting".formatted(QUEUED_MAX)));
        }
        return result.orTimeout(limitMs, MILLISECONDS)
                .exceptionallyCompose(failure -> {
                    if (!(failure instanceof TimeoutException)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    task.cancel(true);
                    threads.remove(task);
                    return CompletableFuture.failedFuture(
                            new TimeoutException(
                                    "the plug-in did not return within %s ms".formatted(limitMs)));
                });
    }

    private static <T> void complete(CompletableFuture<T> result, Callable<T> action) {
        try {
            result.complete(action.call());
        } catch (Throwable failure) {
            result.completeExceptionally(failure);
        }
    }

    /// Runs a task without a time limit, for callers that have their own.
    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /// Creates or configures a plug-in and waits for it. Must not run on a network thread.
    ///
    /// @param failed the beginning of the error message
    /// @throws InvalidSettingException if `action` fails or takes too long
    <T> T configure(String failed, Callable<T> action) {
        try {
            return call(action, CONFIGURE_TIMEOUT_MS).join();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof InvalidSettingException invalid) {
                throw invalid;
            }
            throw new InvalidSettingException(
                    "%s: %s.".formatted(failed, FailureCauses.describe(failure.getCause())));
        }
    }

    /// Closes a plug-in and waits for a few seconds at most. A failure is only logged.
    void close(AutoCloseable plugin) {
        try {
            call(
                            () -> {
                                plugin.close();
                                return null;
                            },
                            CLOSE_TIMEOUT_MS)
                    .join();
        } catch (CompletionException failure) {
            LOGGER.atWarn().setCause(failure.getCause()).log("failed to close a plug-in");
        }
    }
}
