package io.moldau.broker.coordinator;

import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Timer;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/// Runs a coordinator's tasks and timers one after the other, on whichever thread finds nobody at
/// it.
///
/// What belongs to it is touched by one thread at a time and needs no lock, and a short task costs
/// no change of threads: a commit is checked and submitted on the connection's own thread. A thread
/// that meets many tasks of others hands the rest to the shard.
public final class Strand implements Executor {
    private static final int TASKS_PER_TURN = 32;

    private final Shard shard;
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /// Tasks that are queued or running. Whoever raises it from zero runs them.
    private final AtomicInteger waiting = new AtomicInteger();

    /// @param shard keeps the timers, and takes the tasks that no caller runs; not closed by this
    public Strand(Shard shard) {
        this.shard = shard;
    }

    /// Runs `task` here and now if nothing else runs, or else after what does.
    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (waiting.getAndIncrement() == 0) {
            drain();
        }
    }

    /// Runs `task` later, on the shard's thread: for callers that have better things to do.
    public void executeLater(Runnable task) {
        shard.execute(() -> execute(task));
    }

    public Timer schedule(long delayMs, Runnable task) {
        return shard.schedule(delayMs, () -> execute(task));
    }

    /// See [Shard#repeat].
    public void repeat(LongSupplier pauseMs, Runnable task) {
        shard.repeat(pauseMs, () -> execute(task));
    }

    private void drain() {
        do {
            for (int i = 0; i < TASKS_PER_TURN; i++) {
                // Added before it was counted, so it is there.
                shard.perform(tasks.remove());
                if (waiting.decrementAndGet() == 0) {
                    return;
                }
            }
            // Still counted, the tasks that are left are nobody else's meanwhile.
        } while (!shard.offer(this::drain));
    }
}
