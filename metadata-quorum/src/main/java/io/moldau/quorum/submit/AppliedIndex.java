package io.moldau.quorum.submit;

import io.moldau.quorum.common.QuorumUnavailableException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;

/// The index up to which this node has applied the log, and the futures that wait for a later
/// index.
public final class AppliedIndex {
    private record Waiter(long index, CompletableFuture<Void> future) {}

    private final PriorityQueue<Waiter> waiters =
            new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
    private volatile long reached = -1;
    private volatile long applyingIndex = Long.MAX_VALUE;

    public long reached() {
        return reached;
    }

    /// Returns the last index whose application has returned. [#reached()] advances earlier, before
    /// the actions that depend on the entry run on the apply thread.
    public long finished() {
        return Math.min(reached, applyingIndex - 1);
    }

    public void onApplyStarted(long index) {
        applyingIndex = index;
    }

    public void onApplyFinished() {
        applyingIndex = Long.MAX_VALUE;
    }

    /// Completes on the apply thread.
    public CompletableFuture<Void> await(long index) {
        synchronized (waiters) {
            if (reached < index) {
                var future = new CompletableFuture<Void>();
                waiters.add(new Waiter(index, future));
                return future;
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    public void reached(long index) {
        var done = new ArrayList<CompletableFuture<Void>>();
        synchronized (waiters) {
            reached = Math.max(reached, index);
            for (var next = waiters.peek();
                    next != null && next.index() <= reached;
                    next = waiters.peek()) {
                done.add(next.future());
                waiters.remove();
            }
        }
        done.forEach(future -> future.complete(null));
    }

    public void stop(String reason) {
        ArrayList<Waiter> pending;
        synchronized (waiters) {
            pending = new ArrayList<>(waiters);
            waiters.clear();
        }
        pending.forEach(waiter ->
                waiter.future().completeExceptionally(new QuorumUnavailableException(reason)));
    }
}
