package io.moldau.broker.shard;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A cancellable task that is scheduled on a [Shard].
public final class ShardTimer implements Comparable<ShardTimer> {
    private final long dueNanos;
    private final long sequence;
    private final AtomicReference<@Nullable Runnable> task;

    ShardTimer(long dueNanos, long sequence, Runnable task) {
        this.dueNanos = dueNanos;
        this.sequence = sequence;
        this.task = new AtomicReference<>(task);
    }

    long dueNanos() {
        return dueNanos;
    }

    boolean isCancelled() {
        return task.get() == null;
    }

    /// Removes and returns the task, or returns null if it was already taken or cancelled.
    @Nullable Runnable take() {
        return task.getAndSet(null);
    }

    /// Cancels the task unless it has already run. Thread-safe.
    public void cancel() {
        task.set(null);
    }

    @Override
    public int compareTo(ShardTimer other) {
        int byTime = Long.compare(dueNanos - other.dueNanos, 0);
        return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }
}
