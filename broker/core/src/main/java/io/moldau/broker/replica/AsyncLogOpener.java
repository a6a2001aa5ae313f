package io.moldau.broker.replica;

import io.moldau.log.LogConfig;
import java.util.function.Supplier;

/// Opens or creates a replica's log on a background thread, so that the shard thread does not block
/// on the disk. Confined to the replica's shard thread.
final class AsyncLogOpener {
    private final ReplicaContext context;
    private final LogProvider logProvider;
    private final Supplier<LogConfig> config;
    private final Runnable onFinished;
    private boolean inProgress;
    private boolean finished;
    private volatile boolean cancelled;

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

    /// Returns true until the open has finished. The first call starts it.
    boolean isOpening() {
        if (!finished && !inProgress) {
            inProgress = true;
            logProvider.openAsync(
                    context.name(),
                    context.topicId(),
                    config.get(),
                    () -> !cancelled,
                    () -> context.shard().offer(this::finish));
        }
        return !finished;
    }

    private void finish() {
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
