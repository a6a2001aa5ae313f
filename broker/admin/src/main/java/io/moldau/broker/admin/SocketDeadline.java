package io.moldau.broker.admin;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Limits how long the current thread waits for its client. The JDK's server does not expose its
/// sockets, but an interrupt closes the channel on which a thread is blocked.
final class SocketDeadline implements AutoCloseable {
    private final Thread thread = Thread.currentThread();
    private final CompletableFuture<Boolean> expired = new CompletableFuture<>();
    private boolean isClosed;

    SocketDeadline(Duration timeout) {
        var _ =
                expired.completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .thenRun(this::interrupt);
    }

    private synchronized void interrupt() {
        if (!isClosed) {
            thread.interrupt();
        }
    }

    /// Cancels the deadline. May be called more than once.
    @Override
    public synchronized void close() {
        isClosed = true;
        expired.complete(false);
    }
}
