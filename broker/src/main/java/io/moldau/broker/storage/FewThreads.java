package io.moldau.broker.storage;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Runs tasks on a shared executor, using at most a fixed number of its threads at a time.
/// Thread-safe.
final class FewThreads implements Executor {
    private final Executor threads;
    private final int most;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int taken;

    FewThreads(Executor threads, int most) {
        this.threads = threads;
        this.most = most;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            waiting.add(task);
            if (taken == most) {
                return;
            }
            taken++;
        }
        proceed();
    }

    /// Submits each task separately, so that it queues after the tasks of the executor's other
    /// users.
    private void proceed() {
        try {
            threads.execute(() -> {
                var task = next();
                if (task != null) {
                    try {
                        task.run();
                    } finally {
                        proceed();
                    }
                }
            });
        } catch (RejectedExecutionException closed) {
            forgetAll();
        }
    }

    private synchronized @Nullable Runnable next() {
        var task = waiting.poll();
        if (task == null) {
            taken--;
        }
        return task;
    }

    private synchronized void forgetAll() {
        waiting.clear();
        taken--;
    }
}
