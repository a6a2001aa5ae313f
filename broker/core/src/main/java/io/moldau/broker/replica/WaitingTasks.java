package io.moldau.broker.replica;

import io.moldau.broker.shard.Shard;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The tasks that wait, in order, while a log is busy on another thread. Confined to the
/// partition's shard thread.
final class WaitingTasks {
    private final Shard shard;
    private final BooleanSupplier isBusy;
    private @Nullable ArrayDeque<Runnable> tasks;

    WaitingTasks(Shard shard, BooleanSupplier isBusy) {
        this.shard = shard;
        this.isBusy = isBusy;
    }

    boolean isEmpty() {
        return tasks == null;
    }

    void add(Runnable task) {
        if (tasks == null) {
            tasks = new ArrayDeque<>();
        }
        tasks.add(task);
    }

    /// Runs `first`, and then the tasks until the log is busy again. Must be called in the shard
    /// task in which the log stops being busy, so that nothing overtakes them.
    void resume(Runnable first) {
        shard.runInline(first);
        while (tasks != null && !isBusy.getAsBoolean()) {
            var task = tasks.remove();
            if (tasks.isEmpty()) {
                tasks = null;
            }
            shard.runInline(task);
        }
    }
}
