package io.moldau.broker.net;

import io.moldau.env.DaemonThreads;
import io.moldau.env.Tasks;
import java.util.Collection;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes the connections whose credentials are no longer valid, so that requests need no check. It
/// compares each connection with the current state, and so does not depend on seeing every change.
/// Thread-safe.
@NullMarked
final class RevocationMonitor implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(RevocationMonitor.class);
    private static final long INTERVAL_MS = 1_000;
    private static final String FAILURE = "failed to check the credentials of connections";

    private final Collection<ConnectionHandler> connections;
    private final ScheduledExecutorService thread = DaemonThreads.onDemandScheduler("revocations");
    private final AtomicBoolean isRequested = new AtomicBoolean();

    /// @param connections a thread-safe view of the open connections
    RevocationMonitor(Collection<ConnectionHandler> connections) {
        this.connections = connections;
    }

    /// Starts the periodic check, which finds expired tokens and changed listener settings.
    void start() {
        DaemonThreads.repeat(thread, INTERVAL_MS, this::check, LOGGER, FAILURE);
    }

    /// Does not block. Calls that arrive before the check starts share it.
    void checkNow() {
        if (!isRequested.compareAndSet(false, true)) {
            return;
        }
        try {
            thread.execute(() -> {
                isRequested.set(false);
                Tasks.runSafely(this::check, LOGGER, FAILURE);
            });
        } catch (RejectedExecutionException _) {
            // The metadata can still change after the server has closed its connections.
        }
    }

    private void check() {
        connections.forEach(ConnectionHandler::closeIfRevoked);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
