package io.moldau.peer;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// Finds out whether somebody listens at an address.
///
/// A dial that meets a port in the moment of its closing gets no answer at all, and the kernel asks
/// again only after a second. So others follow it while it waits, at pauses that double, and the
/// first answer to any of them counts.
final class Probing {
    private static final long FIRST_PAUSE_MS = 20;

    /// The kernel asks a second time after a second, and gives up no earlier.
    private static final int KERNEL_ASKS_MS = 900;

    private final PeerAddress address;
    private final Executor threads;
    private final CompletableFuture<Probe> result = new CompletableFuture<>();

    private Probing(PeerAddress address, Executor threads) {
        this.address = address;
        this.threads = threads;
    }

    /// @param timeoutMs how long to wait before it counts as silent
    /// @param threads may block
    static CompletableFuture<Probe> of(PeerAddress address, long timeoutMs, Executor threads) {
        var probing = new Probing(address, threads);
        threads.execute(() -> probing.dial(Math.min(timeoutMs, KERNEL_ASKS_MS), FIRST_PAUSE_MS));
        return probing.result.completeOnTimeout(Probe.SILENT, timeoutMs, TimeUnit.MILLISECONDS);
    }

    /// @param pauseMs until the next one follows
    private void dial(long leftMs, long pauseMs) {
        if (result.isDone()) {
            return;
        }
        if (pauseMs < leftMs) {
            CompletableFuture.delayedExecutor(pauseMs, TimeUnit.MILLISECONDS, threads)
                    .execute(() -> dial(leftMs - pauseMs, 2 * pauseMs));
        }
        result.complete(connect((int) leftMs));
    }

    /// By a plain socket, whose exceptions tell a refusal from silence. Only the kernel's own
    /// giving up looks like a refusal, and comes later than this waits.
    private Probe connect(int timeoutMs) {
        var target = new InetSocketAddress(address.host(), address.port());
        if (target.isUnresolved()) {
            return Probe.SILENT;
        }
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(target, timeoutMs);
            return isToItself(socket) ? Probe.REFUSED : Probe.ANSWERED;
        } catch (ConnectException refused) {
            return Probe.REFUSED;
        } catch (IOException silent) {
            return Probe.SILENT;
        }
    }

    /// Where nobody listens, the port may by chance be lent to the very connection that dials it.
    private static boolean isToItself(Socket dialled) {
        return dialled.getLocalSocketAddress().equals(dialled.getRemoteSocketAddress());
    }
}
