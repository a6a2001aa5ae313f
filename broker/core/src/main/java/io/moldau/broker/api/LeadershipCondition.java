package io.moldau.broker.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/// Delays a response until a condition on partitions and nodes holds, a time has passed, or the
/// client has left.
@NullMarked
public final class LeadershipCondition {
    /// A change of the metadata ends the wait at once, but no event reports that a node has
    /// reconnected.
    private static final long RECONNECT_CHECK_INTERVAL_MS = 100;

    private final MetadataAccess metadata;
    private final ClientConnection connection;
    private final BooleanSupplier condition;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private final AtomicBoolean isCheckQueued = new AtomicBoolean();
    private long remainingMs;
    private boolean watchesConnection;

    private LeadershipCondition(
            MetadataAccess metadata,
            ClientConnection connection,
            long timeoutMs,
            BooleanSupplier condition) {
        this.metadata = metadata;
        this.connection = connection;
        this.remainingMs = timeoutMs;
        this.condition = condition;
    }

    /// @param condition is evaluated at once, and later on the connection's event loop
    public static CompletableFuture<Boolean> await(
            MetadataAccess metadata,
            ClientConnection connection,
            long timeoutMs,
            BooleanSupplier condition) {
        if (condition.getAsBoolean()) {
            return CompletableFuture.completedFuture(true);
        }
        var wait = new LeadershipCondition(metadata, connection, timeoutMs, condition);
        wait.start();
        return wait.done;
    }

    private void start() {
        var unsubscribe = metadata.propagation().onLeadersMayHaveChanged(this::checkSoon);
        var _ = done.whenComplete((_, _) -> unsubscribe.run());
        checkSoon(); // The image may have changed before the subscription.
        scheduleTimer();
    }

    /// May be called from any thread. All later checks run on the connection's event loop.
    private void checkSoon() {
        if (isCheckQueued.getAndSet(true)) {
            return;
        }
        try {
            connection
                    .eventLoop()
                    .execute(() -> {
                        isCheckQueued.set(false);
                        check();
                    });
        } catch (RejectedExecutionException _) {
            done.complete(true); // The node is stopping.
        }
    }

    private void scheduleTimer() {
        if (!done.isDone()) {
            remainingMs -= RECONNECT_CHECK_INTERVAL_MS;
            var _ = connection.schedule(RECONNECT_CHECK_INTERVAL_MS, this::onTimer);
        }
    }

    private void onTimer() {
        if (remainingMs <= 0) {
            done.complete(true);
        }
        check();
        scheduleTimer();
    }

    private void check() {
        if (!watchesConnection) {
            watchesConnection = true;
            var _ = done.thenRun(connection.onEnd(() -> done.complete(true)));
        }
        if (!done.isDone() && condition.getAsBoolean()) {
            done.complete(true);
        }
    }
}
