package io.moldau.peer;

import io.moldau.env.HostPort;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/// Opens the [FrameConnection]s to one node, one at a time. A node that receives a connection from
/// each event loop of each other node would otherwise exceed its limit on concurrent handshakes.
final class FrameConnector {
    private static final Executor ATTEMPTS = PeerTransport.handlers("peer-connect");

    /// After this time the next attempt starts, in case only one event loop of the node is blocked.
    private static final long TURN_MS_MAX = PeerTransport.CONNECT_TIMEOUT_MS + 200;

    private final PeerConnector connector;
    private final HostPort address;
    private final ReentrantLock attempt = new ReentrantLock(true);

    /// Selects among the IP addresses of the host. Guarded by `attempt`.
    private int failedAttempts;

    FrameConnector(PeerConnector connector, HostPort address) {
        this.connector = connector;
        this.address = address;
    }

    /// See [PeerChannels#connectFrames].
    void connect(EventLoop loop, int loopIndex, FrameListener listener) {
        ATTEMPTS.execute(() -> {
            attempt.lock();
            try {
                if (!tryConnect(loop, loopIndex, listener)) {
                    failedAttempts++;
                }
            } finally {
                attempt.unlock();
            }
        });
    }

    /// Blocks until the connection is established, has failed or has used up its turn.
    private boolean tryConnect(EventLoop loop, int loopIndex, FrameListener listener) {
        InetSocketAddress resolved;
        try {
            var all = InetAddress.getAllByName(address.host());
            resolved =
                    new InetSocketAddress(
                            all[Math.floorMod(failedAttempts, all.length)], address.port());
        } catch (UnknownHostException unknown) {
            listener.onClosed("unknown host " + address.host());
            return false;
        }

        Channel socket;
        try {
            socket = connector.socketTo(address);
        } catch (ChannelException noSocket) {
            listener.onClosed(noSocket.toString());
            return false;
        }
        socket.config().setConnectTimeoutMillis(PeerTransport.CONNECT_TIMEOUT_MS);
        var established = new CompletableFuture<Boolean>();
        var reporting = new Attempt(listener, established);
        try {
            // Does not wait for the event loop: if it is blocked, the others still get their turn.
            loop.execute(() ->
                    loop.register(socket)
                            .addListener(registered -> {
                                if (registered.isSuccess()) {
                                    connectOnLoop(socket, loopIndex, resolved, reporting);
                                } else {
                                    reporting.onClosed("the node is shutting down");
                                }
                            }));
        } catch (RejectedExecutionException _) {
            socket.unsafe().closeForcibly();
            reporting.onClosed("the node is shutting down");
        }
        return established.completeOnTimeout(true, TURN_MS_MAX, TimeUnit.MILLISECONDS).join();
    }

    private static void connectOnLoop(
            Channel socket, int loopIndex, InetSocketAddress target, Attempt attempt) {
        socket.pipeline().addFirst(new FramePreamble(loopIndex));
        // A single record batch can be as large as its topic allows.
        var connection = new FrameConnection(socket, Integer.MAX_VALUE, attempt);
        socket.connect(target)
                .addListener(result -> {
                    if (!result.isSuccess()) {
                        connection.close(result.cause().toString());
                    }
                });
    }

    private record Attempt(FrameListener listener, CompletableFuture<Boolean> established)
            implements FrameListener {
        @Override
        public void onOpened(FrameConnection connection) {
            established.complete(true);
            listener.onOpened(connection);
        }

        @Override
        public void onFrame(ByteBuf frame) {
            listener.onFrame(frame);
        }

        @Override
        public void onWritable() {
            listener.onWritable();
        }

        @Override
        public void onClosed(String reason) {
            established.complete(false);
            listener.onClosed(reason);
        }
    }
}
