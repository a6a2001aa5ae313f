package io.moldau.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/// How many bytes of files a connection without TLS passes to its socket ahead of the client.
///
/// A wake-up of the event loop costs more than the `sendfile` of a megabyte, so a client that reads
/// fast gets a larger window. Any other keeps the small one, with which it completes writes often
/// enough not to seem stalled. Confined to the connection's event loop.
@NullMarked
final class SendWindow {
    /// Its `sendfile` costs about as much as a chunk of [ResponseQueue].
    static final int INITIAL_BYTES = 1024 * 1024;

    /// The largest send buffer that Linux gives a socket by default.
    static final int FAST_BYTES = 4 * 1024 * 1024;

    private static final long FAST_WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final Channel channel;
    private int bytes = INITIAL_BYTES;
    private int extensionsLeft;

    SendWindow(Channel channel) {
        this.channel = channel;
    }

    /// Returns the limit of one write, and of the socket's unsent bytes.
    int bytes() {
        return bytes;
    }

    /// Adapts the window after a write of file regions had to wait for the client.
    void onWaited(long waitedNanos, boolean isMemoryScarce) {
        int next =
                waitedNanos <= FAST_WAIT_NANOS_MAX && !isMemoryScarce ? FAST_BYTES : INITIAL_BYTES;
        if (next != bytes && channel instanceof EpollSocketChannel socket && socket.isActive()) {
            socket.config().setTcpNotSentLowAt(next);
        }
        // The socket still holds the larger window's bytes when the next write begins.
        extensionsLeft = Math.max(bytes, next) / INITIAL_BYTES - 1;
        bytes = next;
    }

    /// Returns true if a write that has taken `timeoutMs` gets that time again. A client that still
    /// receives bytes has it once for each initial window that fits into its own.
    boolean extendTimeout(long timeoutMs) {
        if (extensionsLeft > 0
                && channel instanceof EpollSocketChannel socket
                && socket.isActive()
                && hasReceivedWithin(socket.tcpInfo(), timeoutMs)) {
            extensionsLeft--;
            return true;
        }
        return false;
    }

    /// Bytes are also sent again to a client that has vanished, and one that does not read still
    /// acknowledges probes.
    private static boolean hasReceivedWithin(EpollTcpInfo info, long ms) {
        return info.lastDataSent() < ms && info.lastAckRecv() < ms;
    }
}
