package io.moldau.env;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs untrusted code, such as a plug-in, on its own threads with a bounded queue and a time limit
/// per call.
///
/// Code that blocks can occupy these threads and no others. They are platform threads, because code
/// that spins or blocks in native code would hold a carrier of the virtual threads. Idle threads
/// end, so an instance needs no shutdown.
public final class TimeLimitedExecutor implements Executor {
    private static final long IDLE_SECONDS = 10;

    private final ThreadPoolExecutor pool;
    private final int queuedMax;

    /// @param threadName the prefix of the threads' names
    /// @param loader the context class loader of the threads
    public TimeLimitedExecutor(
            String threadName, ClassLoader loader, int threadsMax, int queuedMax) {
        this.queuedMax = queuedMax;
        var factory = Thread.ofPlatform().name(threadName + "-", 0).daemon(true).factory();
        pool =
                new ThreadPoolExecutor(
                        threadsMax,
                        threadsMax,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(queuedMax),
                        task -> {
                            var thread = factory.newThread(task);
                            thread.setContextClassLoader(loader);
                            return thread;
                        });
        pool.allowCoreThreadTimeOut(true);
    }

    /// Runs `call` and never blocks. The result fails with whatever the call throws, including an
    /// `Error`; with a [TimeoutException] at the time limit, when the call is interrupted; or with
    /// a [RejectedExecutionException] if the queue is full.
    ///
    /// @param timeoutMs includes the time in the queue and the future that `call` returns
    public <T> CompletableFuture<T> call(Callable<CompletableFuture<T>> call, long timeoutMs) {
        var result = new CompletableFuture<T>();
        var task = new FutureTask<Void>(() -> run(call, result), null);
        try {
            pool.execute(task);
        } catch (RejectedExecutionException rejected) {
            return CompletableFuture.failedFuture(
                    pool.isShutdown()
                            ? rejected
                            : new RejectedExecutionException(
                                    "%s calls are already waiting".formatted(queuedMax)));
        }
        return result.orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> {
                    if (!(failure instanceof TimeoutException)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    task.cancel(true);
                    pool.remove(task);
                    return CompletableFuture.failedFuture(
                            new TimeoutException(
                                    "the call did not return within %s ms".formatted(timeoutMs)));
                });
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

    /// Runs a task without a time limit, for callers that have their own.
    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /// Interrupts the calls in progress. Queued calls fail at their time limit.
    public void shutdownNow() {
        pool.shutdownNow();
    }
}
