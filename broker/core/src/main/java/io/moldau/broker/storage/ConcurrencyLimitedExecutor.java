package io.moldau.broker.storage;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Runs tasks on a shared executor, using at most a fixed number of its threads at a time.
/// Thread-safe.
final class ConcurrencyLimitedExecutor implements Executor {
    private final Executor delegate;
    private final int maxConcurrency;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;

    ConcurrencyLimitedExecutor(Executor delegate, int maxConcurrency) {
        this.delegate = delegate;
        this.maxConcurrency = maxConcurrency;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            waiting.add(task);
            if (running == maxConcurrency) {
                return;
            }
            running++;
        }
        submitNext();
    }

    /// Submits each task separately, so that it queues after the tasks of the executor's other
    /// users.
    private void submitNext() {
        try {
            delegate.execute(() -> {
                var task = next();
                if (task != null) {
                    try {
                        task.run();
                    } finally {
                        submitNext();
                    }
                }
            });
        } catch (RejectedExecutionException closed) {
            discardWaiting();
        }
    }

    private synchronized @Nullable Runnable next() {
        var task = waiting.poll();
        if (task == null) {
            running--;
        }
        return task;
    }

    private synchronized void discardWaiting() {
        waiting.clear();
        running--;
    }
}
