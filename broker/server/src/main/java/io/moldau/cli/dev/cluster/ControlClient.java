package io.moldau.cli.dev.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;

/// The admin client with which the control endpoint reaches a cluster. Thread-safe.
final class ControlClient implements AutoCloseable {
    private static final Executor NEW_THREAD =
            task -> Thread.ofPlatform().daemon().name("control-client").start(task);

    /// How long requests of other threads may continue to use a replaced client.
    private static final long RETIREMENT_DELAY_S = 10;

    private final Supplier<Map<String, Object>> settings;
    private CompletableFuture<Admin> admin;
    private boolean closed;

    /// Creates the client in the background, so that loading its classes overlaps with the start of
    /// the nodes.
    ControlClient(Supplier<Map<String, Object>> settings) {
        this.settings = settings;
        admin = create();
    }

    private CompletableFuture<Admin> create() {
        var current = settings.get();
        return CompletableFuture.supplyAsync(() -> Admin.create(current), NEW_THREAD);
    }

    synchronized Admin admin() {
        return admin.join();
    }

    /// Replaces the client after the set of running nodes has changed. A client knows only the
    /// nodes of its last metadata update, and it never recovers if none of them responds.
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
