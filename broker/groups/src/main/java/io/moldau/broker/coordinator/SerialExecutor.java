package io.moldau.broker.coordinator;

import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.ShardTimer;
import io.moldau.env.Invariant;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Runs a coordinator's tasks and timers one at a time, on the thread that submits a task while no
/// other task is running.
///
/// State that is confined to this executor needs no lock, and a short task needs no thread switch:
/// an offset commit is validated and submitted on the connection's thread. A thread that has run
/// [#TASKS_PER_TURN] tasks hands the remaining ones to the shard.
public final class SerialExecutor implements Executor {
    private static final int TASKS_PER_TURN = 32;

    /// A task that may take too long for a thread that serves connections.
    private record ShardTask(Runnable task) implements Runnable {
        @Override
        public void run() {
            task.run();
        }
    }

    private final Shard shard;
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /// The number of queued and running tasks. The thread that increments it from zero runs them.
    private final AtomicInteger pendingCount = new AtomicInteger();

    /// The thread that is running a task. Set only for [#checkThread()].
    private @Nullable Thread runningThread;

    /// @param shard runs the timers and the tasks that callers hand off; this class does not close
    ///   it
    public SerialExecutor(Shard shard) {
        this.shard = shard;
    }

    /// Runs `task` on the calling thread if no other task is running; otherwise queues it.
    @Override
    public void execute(Runnable task) {
        submit(task, false);
    }

    /// Queues `task` for the shard's thread. No other thread runs it, unless the shard is closed.
    public void executeOnShard(Runnable task) {
        submit(new ShardTask(task), false);
    }

    private void submit(Runnable task, boolean isOnShard) {
        tasks.add(task);
        if (pendingCount.getAndIncrement() == 0) {
            drain(isOnShard);
        }
    }

    /// Submits `task` from the shard's thread, for callers that must not run tasks themselves.
    public void executeLater(Runnable task) {
        shard.execute(() -> execute(task));
    }

    /// Runs `task` on the shard's thread after `delayMs`.
    public ShardTimer schedule(long delayMs, Runnable task) {
        return shard.schedule(delayMs, () -> submit(new ShardTask(task), true));
    }

    /// See [Shard#repeat].
    public void repeat(LongSupplier delayMs, Runnable task) {
        shard.repeat(delayMs, () -> execute(task));
    }

    private void drain(boolean isOnShard) {
        do {
            for (int i = 0; i < TASKS_PER_TURN; i++) {
                // The queue is not empty: a task is added before it is counted.
                if (!isOnShard && tasks.element() instanceof ShardTask && handOff()) {
                    return;
                }
                run(tasks.remove());
                if (pendingCount.decrementAndGet() == 0) {
                    return;
                }
            }
        } while (!handOff());
    }

    private void run(Runnable task) {
        if (Invariant.TEST_CHECKS) {
            runningThread = Thread.currentThread();
        }
        shard.runInline(task);
        if (Invariant.TEST_CHECKS) {
            runningThread = null;
        }
    }

    /// Checks, in tests, that the caller is a task of this executor.
    public void checkThread() {
        if (Invariant.TEST_CHECKS) {
            Invariant.checkThread(Thread.currentThread().equals(runningThread), "a coordinator");
        }
    }

    /// Lets the shard run the remaining tasks. They are still counted, so no other thread starts to
    /// run them.
    ///
    /// @return false if the shard is closed
    private boolean handOff() {
        return shard.offer(() -> drain(true));
    }
}
