package io.moldau.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel.NioUnsafe;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The client connections that the acceptor has passed to an event loop. It can end them even if
/// that event loop is blocked by a disk. Thread-safe.
final class AcceptedConnections {
    private static final Logger LOGGER = LoggerFactory.getLogger(AcceptedConnections.class);

    /// How long an event loop has to close a connection itself.
    private static final long CLOSE_MS_MAX = 100;

    private final Set<Channel> channels = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService acceptor;

    AcceptedConnections(ScheduledExecutorService acceptor) {
        this.acceptor = acceptor;
    }

    /// Must run on the acceptor thread, after the channel was passed to its event loop.
    void add(Channel channel) {
        channels.add(channel);
        channel.closeFuture().addListener(_ -> channels.remove(channel));
    }

    /// Ends all connections, including one that is being accepted.
    CompletableFuture<Void> disconnectAll() {
        var ended = new CompletableFuture<Void>();
        acceptor.execute(() -> {
            var open = List.copyOf(channels);
            for (var channel : open) {
                channel.eventLoop()
                        .execute(() -> {
                            var _ = channel.close();
                        });
            }
            var _ =
                    acceptor.schedule(
                            () -> {
                                open.forEach(AcceptedConnections::shutDown);
                                ended.complete(null);
                            },
                            CLOSE_MS_MAX,
                            TimeUnit.MILLISECONDS);
        });
        return ended;
    }

    /// Tells the client that the connection has ended. The event loop still owns the socket, and
    /// closes it when it runs again.
    ///
    /// The JDK excludes a concurrent close with a lock. Netty's native socket only checks for one
    /// before the system call, so the descriptor can be reused in between. Because this runs on the
    /// acceptor thread, it cannot be another client's; at worst, a peer has to reconnect.
    private static void shutDown(Channel channel) {
        if (!channel.isOpen()) {
            return;
        }
        try {
            if (channel instanceof UnixChannel unix && unix.fd() instanceof Socket socket) {
                socket.shutdown();
            } else if (channel.unsafe() instanceof NioUnsafe nio
                    && nio.ch() instanceof SocketChannel socket) {
                socket.shutdownOutput();
            }
        } catch (IOException e) {
            LOGGER.atDebug().setCause(e).log("failed to shut down a client connection");
        }
    }
}
