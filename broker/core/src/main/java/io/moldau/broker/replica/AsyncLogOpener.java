package io.moldau.broker.replica;

import io.moldau.log.LogConfig;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// Opens or creates a replica's log on a background thread, so that the shard thread does not block
/// on the disk. Confined to the replica's shard thread.
final class AsyncLogOpener {
    private final ReplicaContext context;
    private final LogProvider logProvider;
    private final Supplier<LogConfig> config;
    private final Runnable onFinished;
    private boolean awaitsPredecessor;
    private boolean inProgress;
    private boolean hasAwaitedTask;
    private boolean finished;
    private volatile boolean cancelled;

    /// Increases when an open ends, which stops its other task.
    private final AtomicInteger attempt = new AtomicInteger();

    /// @param onFinished runs when the open has succeeded or failed
    AsyncLogOpener(
            ReplicaContext context,
            LogProvider logProvider,
            Supplier<LogConfig> config,
            Runnable onFinished) {
        this.context = context;
        this.logProvider = logProvider;
        this.config = config;
        this.onFinished = onFinished;
    }

    /// Starts the open unless it has finished. A request does not wait for the other logs that are
    /// queued, so it submits a second task.
    void start(boolean isAwaited) {
        if (awaitsPredecessor
                || finished
                || cancelled
                || hasAwaitedTask
                || (inProgress && !isAwaited)) {
            return;
        }
        inProgress = true;
        hasAwaitedTask = isAwaited;
        int current = attempt.get();
        logProvider.openAsync(
                context.name(),
                context.topicId(),
                config.get(),
                isAwaited,
                () -> !cancelled && attempt.get() == current,
                () -> context.shard().offer(() -> finish(current)));
    }

    /// Starts no open until a previous log of this name has been removed.
    void awaitPredecessor() {
        awaitsPredecessor = true;
    }

    void onPredecessorDeleted() {
        awaitsPredecessor = false;
    }

    boolean awaitsPredecessor() {
        return awaitsPredecessor;
    }

    /// Returns true while an open is in progress or waits for the predecessor.
    boolean isBusy() {
        return awaitsPredecessor || inProgress;
    }

    private void finish(int ended) {
        if (!attempt.compareAndSet(ended, ended + 1)) {
            return;
        }
        hasAwaitedTask = false;
        inProgress = false;
        finished = true;
        onFinished.run();
    }

    /// Resets the opener after the log has failed, because the next open may be slow.
    void onLogFailed() {
        finished = false;
    }

    /// Cancels a pending open. The log is about to be deleted and must not be created afterwards.
    void cancel() {
        cancelled = true;
    }
}
