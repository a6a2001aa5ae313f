package io.moldau.broker.partition.append;

import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/// The task with which a backup notes the end of a partition's log.
///
/// The backup must contain no marker of a transaction that ended after it began. A request on the
/// shard can see such later metadata before the task's turn has come, so whatever acts on
/// transactions or deletes records runs the task first.
public final class PendingCut {
    private static final AtomicReferenceFieldUpdater<PendingCut, Runnable> TASK =
            AtomicReferenceFieldUpdater.newUpdater(PendingCut.class, Runnable.class, "task");

    private volatile @Nullable Runnable task;

    /// Replaces the task of an earlier attempt, which has failed.
    public void set(Runnable next) {
        task = next;
    }

    /// Must run on the shard thread, after the metadata was read.
    public void run() {
        var due = task == null ? null : TASK.getAndSet(this, null);
        if (due != null) {
            due.run();
        }
    }
}
