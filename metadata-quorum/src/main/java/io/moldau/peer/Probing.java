package io.moldau.peer;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// Determines whether a process is listening at an address.
///
/// A SYN that arrives while the port is being closed gets no response, and the kernel retransmits
/// it only after a second. The prober therefore starts further attempts at doubling intervals while
/// the first is pending, and uses the first result.
final class Probing {
    private static final long FIRST_PAUSE_MS = 20;

    /// Less than the one second after which the kernel first retransmits a SYN, so the kernel's own
    /// connect timeout cannot expire first.
    private static final int KERNEL_ASKS_MS = 900;

    private final PeerAddress address;
    private final Executor threads;
    private final CompletableFuture<Probe> result = new CompletableFuture<>();

    private Probing(PeerAddress address, Executor threads) {
        this.address = address;
        this.threads = threads;
    }

    /// @param timeoutMs how long to wait before the result is [Probe#SILENT]
    /// @param threads an executor whose tasks may block
    static CompletableFuture<Probe> of(PeerAddress address, long timeoutMs, Executor threads) {
        var probing = new Probing(address, threads);
        threads.execute(() -> probing.dial(Math.min(timeoutMs, KERNEL_ASKS_MS), FIRST_PAUSE_MS));
        return probing.result.completeOnTimeout(Probe.SILENT, timeoutMs, TimeUnit.MILLISECONDS);
    }

    /// @param pauseMs the delay until the next attempt starts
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

    /// Uses a plain socket, whose exceptions distinguish a refused connection from a timeout. The
    /// kernel's own connect timeout also throws `ConnectException`, but it is longer than
    /// `timeoutMs`.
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

    /// Detects a TCP self-connect: if no process listens on a local port, the kernel may choose
    /// that port as the connection's ephemeral port.
    private static boolean isToItself(Socket dialled) {
        return dialled.getLocalSocketAddress().equals(dialled.getRemoteSocketAddress());
    }
}
