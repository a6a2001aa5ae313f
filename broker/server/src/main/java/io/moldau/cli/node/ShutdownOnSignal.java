package io.moldau.cli.node;

import io.moldau.broker.app.BrokerNode;
import io.moldau.cli.common.ExitStatus;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/// Shuts the node down cleanly on SIGTERM or Ctrl-C, and exits with status 0. The status is 1 if a
/// disk does not respond.
///
/// Once the node accepts requests it has state to preserve, so it is shut down cleanly even if
/// startup has not finished. Before that the process exits immediately, because a node may wait for
/// its cluster indefinitely.
public final class ShutdownOnSignal {
    private static final long STOP_TIMEOUT_MS = 60_000;

    private final CompletableFuture<BrokerNode> node = new CompletableFuture<>();
    private final Thread hook = new Thread(this::stop, "stop");
    private volatile boolean acceptingRequests;

    public void install() {
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /// Called when the node starts to accept client requests.
    public void onAcceptingRequests() {
        acceptingRequests = true;
    }

    public void onStarted(BrokerNode started) {
        node.complete(started);
    }

    /// Removes the hook, because the node is stopping for another reason.
    void uninstall() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException stopping) {
            hook.setName("stop-in-progress");
        }
    }

    /// Uses `halt`, because the JVM would exit with 128 plus the signal number even after a clean
    /// shutdown.
    private void stop() {
        if (!acceptingRequests) {
            Runtime.getRuntime().halt(ExitStatus.OK);
        }
        var isClean = new AtomicBoolean();
        var closing =
                Thread.ofPlatform()
                        .name("stop-node")
                        .start(() -> isClean.set(node.join().shutDown()));
        try {
            boolean inTime = closing.join(Duration.ofMillis(STOP_TIMEOUT_MS));
            if (!inTime || !isClean.get()) {
                Runtime.getRuntime().halt(ExitStatus.FAILURE);
            }
            ClassArchive.writeIfMissing();
            Runtime.getRuntime().halt(ExitStatus.OK);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
