package io.moldau.broker.replica;

import io.moldau.log.LogConfig;
import java.util.function.Supplier;

/// Opens or creates a replica's log on a background thread, so that the shard thread does not block
/// on the disk. Confined to the replica's shard thread.
final class OpeningAside {
    private final ReplicaContext context;
    private final LogProvider store;
    private final Supplier<LogConfig> config;
    private final Runnable onEnd;
    private boolean underWay;
    private boolean ended;
    private volatile boolean unwanted;

    /// @param onEnd runs when the open has succeeded or failed
    OpeningAside(
            ReplicaContext context, LogProvider store, Supplier<LogConfig> config, Runnable onEnd) {
        this.context = context;
        this.store = store;
        this.config = config;
        this.onEnd = onEnd;
    }

    /// Returns true until the open has finished. The first call starts it.
    boolean isAwaited() {
        if (!ended && !underWay) {
            underWay = true;
            store.openAhead(
                    context.name(),
                    context.topicId(),
                    config.get(),
                    () -> !unwanted,
                    () -> context.shard().offer(this::end));
        }
        return !ended;
    }

    private void end() {
        underWay = false;
        ended = true;
        onEnd.run();
    }

    /// Resets the opener after the log has failed, because the next open may be slow.
    void onGivenUp() {
        ended = false;
    }

    /// Cancels a pending open. The log is about to be deleted and must not be created afterwards.
    void stop() {
        unwanted = true;
    }
}
