package io.moldau.broker.access;

import io.moldau.env.RateLimitedLogger;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Calls one plug-in on threads of its own, with a bounded queue and a time limit.
///
/// A plug-in that blocks can occupy these threads and no others. They are platform threads, because
/// a plug-in that spins or blocks in native code would hold a carrier of the virtual threads.
public final class PluginExecutor implements AutoCloseable {
    private static final RateLimitedLogger FAILURES =
            new RateLimitedLogger(LoggerFactory.getLogger(PluginExecutor.class), Level.ERROR);

    /// One CreateTopics request can contain 10,000 topics.
    private static final int QUEUED_MAX = 20_000;

    private final String setting;
    private final long timeoutMs;
    private final ThreadPoolExecutor pool;

    /// @param setting the setting that names the plug-in, for thread names and the log
    /// @param loader the context class loader of the calls
    /// @param timeoutMs the limit for one call, including its time in the queue
    public PluginExecutor(String setting, ClassLoader loader, int threads, long timeoutMs) {
        this.setting = setting;
        this.timeoutMs = timeoutMs;
        var factory =
                Thread.ofPlatform()
                        .name(setting.replace(".class.name", "") + "-", 0)
                        .daemon(true)
                        .factory();
        pool =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        0,
                        TimeUnit.MILLISECONDS,
                        new LinkedBlockingQueue<>(QUEUED_MAX),
                        task -> {
                            var thread = factory.newThread(task);
                            thread.setContextClassLoader(loader);
                            return thread;
                        });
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
        var result = new CompletableFuture<T>();
        var task = new FutureTask<Void>(() -> run(call, result), null);
        try {
            pool.execute(task);
        } catch (RejectedExecutionException overloaded) {
            result.completeExceptionally(overloaded);
        }
        return result.orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                // Not on the plug-in's thread or the JVM's timer thread: callers continue here.
                .whenCompleteAsync(
                        (_, failure) -> {
                            if (failure != null) {
                                onFailure(task, causeOf(failure));
                            }
                        },
                        Thread::startVirtualThread);
    }

    private static <T> void run(Callable<CompletableFuture<T>> call, CompletableFuture<T> result) {
        try {
            var _ =
                    call.call()
                            .whenComplete((value, failure) -> {
                                if (failure == null) {
                                    result.complete(value);
                                } else {
                                    result.completeExceptionally(failure);
                                }
                            });
        } catch (Throwable failure) {
            result.completeExceptionally(failure);
        }
    }

    private void onFailure(FutureTask<Void> task, Throwable cause) {
        if (cause instanceof TimeoutException) {
            task.cancel(true);
            pool.remove(task);
        }
        FAILURES.event(setting + cause.getClass().getName())
                .addKeyValue("setting", setting)
                .addKeyValue("timeoutMs", timeoutMs)
                .setCause(cause)
                .log("plug-in call failed");
    }

    /// The exception inside the wrappers of `CompletableFuture`.
    public static Throwable causeOf(Throwable failure) {
        var cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /// Interrupts the calls in progress. Queued calls fail at their time limit.
    @Override
    public void close() {
        pool.shutdownNow();
    }
}
