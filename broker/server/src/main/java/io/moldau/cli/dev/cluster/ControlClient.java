package io.moldau.cli.dev.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;

/// The admin client with which the control endpoint reaches a cluster. Thread-safe.
final class ControlClient implements AutoCloseable {
    private static final Executor NEW_THREAD =
            task -> Thread.ofPlatform().daemon().name("control-client").start(task);

    /// How long requests of other threads may continue to use a replaced client.
    private static final long RETIREMENT_DELAY_S = 10;

    private final Map<String, Object> settings;
    private CompletableFuture<Admin> admin;
    private boolean closed;

    /// Creates the client in the background, so that loading its classes overlaps with the start of
    /// the nodes.
    ControlClient(Map<String, Object> settings) {
        this.settings = settings;
        admin = create();
    }

    private CompletableFuture<Admin> create() {
        return CompletableFuture.supplyAsync(() -> Admin.create(settings), NEW_THREAD);
    }

    synchronized Admin admin() {
        return admin.join();
    }

    /// Replaces the client after a node has returned, because the client knows only the nodes that
    /// ran at its last metadata update.
    synchronized void renew() {
        if (!closed) {
            close(
                    CompletableFuture.delayedExecutor(
                            RETIREMENT_DELAY_S, TimeUnit.SECONDS, NEW_THREAD));
            admin = create();
        }
    }

    private void close(Executor executor) {
        var _ = admin.thenAcceptAsync(client -> client.close(Duration.ZERO), executor);
    }

    @Override
    public synchronized void close() {
        closed = true;
        close(Runnable::run);
    }
}
