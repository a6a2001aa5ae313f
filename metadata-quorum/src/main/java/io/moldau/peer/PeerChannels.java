package io.moldau.peer;

import io.grpc.ConnectivityState;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.moldau.env.Clock;
import io.moldau.env.HostPort;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Outbound connections to other nodes, one per address. All calls and streams to an address share
/// its connection, which reconnects automatically.
///
/// Call callbacks run on virtual threads and may block. To avoid that thread switch, a stream can
/// use `stub.withExecutor(Runnable::run)`. Its callbacks then run on the single event loop and must
/// not block.
public final class PeerChannels implements AutoCloseable {
    /// gRPC's minimum. Keep-alive pings close connections whose peer disappeared without closing
    /// them.
    private static final long KEEP_ALIVE_MS = 10_000;

    private static final long KEEP_ALIVE_TIMEOUT_MS = 3_000;

    /// Disables the idle timeout of gRPC: a channel without calls still detects a failed node.
    private static final long NEVER_IDLE_DAYS = 30;

    /// After this time the controller has either fenced the node, or the node is still alive.
    private static final long RECENT_DISCONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);

    static {
        DnsCache.configure();
    }

    private final PeerConnector connector;

    /// Separate, because a connector remembers which handshake its next attempt omits.
    private final PeerConnector frameSockets;

    private final Map<HostPort, FrameConnector> frameConnectors = new ConcurrentHashMap<>();
    private final PeerConnector quorumSockets;
    private final Map<HostPort, FrameConnector> quorumConnectors = new ConcurrentHashMap<>();
    private final EventLoopGroup eventLoop = PeerTransport.eventLoop("peer-client");
    private final Executor handlers = PeerTransport.handlers("peer-callback");
    private final Map<HostPort, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Map<HostPort, ReconnectDelay> delays = new ConcurrentHashMap<>();
    private final Set<HostPort> ready = ConcurrentHashMap.newKeySet();
    private final Map<HostPort, Long> disconnectedAtNanos = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /// Guarded by this object's lock.
    private @Nullable EventLoopGroup observerLoop;

    private PeerChannels(PeerProtection protection) {
        this.connector = new PeerConnector(protection);
        this.frameSockets = new PeerConnector(protection);
        this.quorumSockets = new PeerConnector(protection);
    }

    /// @throws java.io.UncheckedIOException if the certificates cannot be read
    public static PeerChannels open(Optional<PeerTls> tls) {
        return open(tls, Optional.empty());
    }

    /// Opens channels that authenticate with `secret`, if it is present.
    public static PeerChannels open(Optional<PeerTls> tls, Optional<PeerSecret> secret) {
        return open(PeerProtection.of(tls, secret));
    }

    public static PeerChannels open(PeerProtection protection) {
        return new PeerChannels(protection);
    }

    /// Returns the channel to `address`, which connects on the first call. While the node is
    /// unreachable, calls fail immediately with UNAVAILABLE.
    public ManagedChannel to(HostPort address) {
        if (closed) {
            throw new IllegalStateException("the connections to other nodes are closed");
        }
        delayOf(address).onUsed();
        return channels.computeIfAbsent(address, this::open);
    }

    /// Like [#to], for a node that is known to be running. If the channel still waits to reconnect,
    /// as it does just after that node's start, blocks until it has connected or the timeout.
    public ManagedChannel toRunningNode(HostPort address, Duration timeout) {
        var channel = to(address);
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            var changed = new CompletableFuture<Boolean>();
            channel.notifyWhenStateChanged(
                    ConnectivityState.TRANSIENT_FAILURE, () -> changed.complete(true));
            channel.resetConnectBackoff();
            changed.completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS).join();
        }
        return channel;
    }

    private ReconnectDelay delayOf(HostPort address) {
        return delays.computeIfAbsent(
                address, _ -> new ReconnectDelay(Clock.system()::monotonicMs));
    }

    /// Opens a [FrameConnection] to `address` on `loop`. It does not reconnect, and the listener
    /// closes it.
    ///
    /// @param loopIndex tells the other node which of its event loops to use
    public void connectFrames(
            HostPort address, EventLoop loop, int loopIndex, FrameListener listener) {
        // The state of the gRPC channel is what isRecentlyDisconnected reports.
        var _ = to(address).getState(true);
        frameConnectors
                .computeIfAbsent(address, _ -> new FrameConnector(frameSockets, address))
                .connect(loop, loopIndex, listener);
    }

    /// Like [#connectFrames], to the service of [PeerServer#serveQuorumFrames].
    public void connectQuorumFrames(HostPort address, EventLoop loop, FrameListener listener) {
        if (closed) {
            throw new IllegalStateException("the connections to other nodes are closed");
        }
        quorumConnectors
                .computeIfAbsent(address, _ -> new FrameConnector(quorumSockets, address))
                .connect(loop, FramePreamble.QUORUM, listener);
    }

    /// Returns the event loop of a quorum leader's connections to observers. The first call creates
    /// it.
    public synchronized EventLoop observerLoop() {
        if (closed) {
            return eventLoop.next(); // No connection will be opened.
        }
        if (observerLoop == null) {
            observerLoop = PeerTransport.eventLoop("peer-observers");
        }
        return observerLoop.next();
    }

    private ManagedChannel open(HostPort address) {
        var plain = InsecureChannelCredentials.create(); // TLS is added below gRPC.
        var builder =
                AnyHostResolver.isNeededFor(address)
                        ? NettyChannelBuilder.forTarget(AnyHostResolver.target(address), plain)
                        : NettyChannelBuilder.forAddress(address.host(), address.port(), plain);
        var delay = delayOf(address);
        var channel =
                builder.channelFactory(() -> delay.observe(connector.socketTo(address)))
                        .eventLoopGroup(eventLoop)
                        .executor(handlers)
                        .proxyDetector(_ -> null)
                        .withOption(
                                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                PeerTransport.CONNECT_TIMEOUT_MS)
                        .disableRetry()
                        .maxInboundMessageSize(PeerTransport.MAX_MESSAGE_BYTES)
                        .flowControlWindow(PeerTransport.WINDOW_BYTES)
                        .keepAliveTime(KEEP_ALIVE_MS, TimeUnit.MILLISECONDS)
                        .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .keepAliveWithoutCalls(true)
                        .idleTimeout(NEVER_IDLE_DAYS, TimeUnit.DAYS)
                        .build();
        watch(address, channel, delay);
        return channel;
    }

    private void watch(HostPort address, ManagedChannel channel, ReconnectDelay delay) {
        var state = channel.getState(false);
        recordState(address, state);
        if (state == ConnectivityState.READY) {
            delay.reset();
        }
        if (state == ConnectivityState.TRANSIENT_FAILURE) {
            reconnect(address, channel, delay);
        } else if (state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(state, () -> watch(address, channel, delay));
        }
    }

    private void recordState(HostPort address, ConnectivityState state) {
        if (state == ConnectivityState.READY) {
            ready.add(address);
            disconnectedAtNanos.remove(address);
        } else if (ready.contains(address)) {
            disconnectedAtNanos.put(address, System.nanoTime());
            ready.remove(address);
        }
    }

    /// Returns true if the connection to `address` failed recently and has not been re-established.
    public boolean isRecentlyDisconnected(HostPort address) {
        // A client that lost its connection to the same node may arrive before the channel's state
        // change callback has run.
        if (ready.contains(address) && !isReady(channels.get(address))) {
            return true;
        }
        var since = disconnectedAtNanos.get(address);
        return since != null && System.nanoTime() - since < RECENT_DISCONNECT_NANOS;
    }

    private static boolean isReady(ManagedChannel channel) {
        return channel.getState(false) == ConnectivityState.READY;
    }

    /// gRPC starts no attempt while one is in flight.
    private void reconnect(HostPort address, ManagedChannel channel, ReconnectDelay delay) {
        if (eventLoop.isShuttingDown()) {
            return;
        }
        var _ =
                eventLoop.schedule(
                        () -> {
                            if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                                channel.resetConnectBackoff();
                            }
                            watch(address, channel, delay);
                        },
                        delay.nextMs(),
                        TimeUnit.MILLISECONDS);
    }

    /// Opens and closes a new TCP connection to `address`, to distinguish a terminated process from
    /// an unresponsive one.
    ///
    /// @param timeoutMs how long to wait before the result is [ProbeResult#TIMED_OUT]
    public CompletableFuture<ProbeResult> probe(HostPort address, long timeoutMs) {
        return closed
                ? CompletableFuture.completedFuture(ProbeResult.TIMED_OUT)
                : PortProber.probe(address, timeoutMs, handlers);
    }

    /// Closes all connections. In-flight calls fail with UNAVAILABLE.
    @Override
    public void close() {
        closed = true;
        channels.values().forEach(ManagedChannel::shutdownNow);
        PeerTransport.close(eventLoop);
        synchronized (this) {
            if (observerLoop != null) {
                // Without a quiet period, during which the observers would still be served.
                var _ = observerLoop.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
            }
        }
    }
}
