package io.moldau.broker.coordinator;

import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.ShardTimer;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/// Runs a coordinator's tasks and timers one at a time, on the thread that submits a task while no
/// other task is running.
///
/// State that is confined to this executor needs no lock, and a short task needs no thread switch:
/// an offset commit is validated and submitted on the connection's thread. A thread that has run
/// [#TASKS_PER_TURN] tasks hands the remaining ones to the shard.
public final class SerialExecutor implements Executor {
    private static final int TASKS_PER_TURN = 32;

    private final Shard shard;
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /// The number of queued and running tasks. The thread that increments it from zero runs them.
    private final AtomicInteger pendingCount = new AtomicInteger();

    /// @param shard runs the timers and the tasks that callers hand off; this class does not close
    ///   it
    public SerialExecutor(Shard shard) {
        this.shard = shard;
    }

    /// Runs `task` on the calling thread if no other task is running; otherwise queues it.
    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (pendingCount.getAndIncrement() == 0) {
            drain();
        }
    }

    /// Submits `task` from the shard's thread, for callers that must not run tasks themselves.
    public void executeLater(Runnable task) {
        shard.execute(() -> execute(task));
    }

    public ShardTimer schedule(long delayMs, Runnable task) {
        return shard.schedule(delayMs, () -> execute(task));
    }

    /// See [Shard#repeat].
    public void repeat(LongSupplier delayMs, Runnable task) {
        shard.repeat(delayMs, () -> execute(task));
    }

    private void drain() {
        do {
            for (int i = 0; i < TASKS_PER_TURN; i++) {
                // The queue is not empty: a task is added before it is counted.
                shard.runInline(tasks.remove());
                if (pendingCount.decrementAndGet() == 0) {
                    return;
                }
            }
            // The remaining tasks are still counted, so no other thread starts to run them.
        } while (!shard.offer(this::drain));
    }
}
