package io.moldau.peer;

import io.grpc.ConnectivityState;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.security.Security;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// Connections to other nodes, one for each address, kept and mended: all calls and streams to that
/// address share it.
///
/// Callbacks of calls run on virtual threads and may block. A stream that wants its messages with
/// no hand-over takes `stub.withExecutor(Runnable::run)`; then its callbacks run on the one event
/// loop, and must not block.
public final class PeerChannels implements AutoCloseable {
    /// A node that comes back is found again within this time; gRPC's own first pause is a second.
    private static final long REDIAL_MS = 100;

    /// Where the way is cut, the kernel asks again after one second, two, four, eight: a cut that
    /// is mended would go unnoticed for as long as it had lasted.
    private static final int DIAL_TIMEOUT_MS = 1_000;

    /// gRPC takes nothing shorter. It ends connections whose other end vanished without a word.
    private static final long KEEP_ALIVE_MS = 10_000;

    private static final long KEEP_ALIVE_TIMEOUT_MS = 3_000;

    /// By then the cluster has given the node up, or it lives after all.
    private static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// A node that comes back elsewhere under its old name is to be found there at once. The JVM
    /// would believe an old answer for 30 s, and a "no such name" for 10.
    static {
        System.setProperty("networkaddress.cache.ttl", "1"); // Which is where gRPC looks.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    private final Dialler dialler;
    private final EventLoopGroup eventLoop = Wiring.eventLoop("peer-client");
    private final Executor handlers = Wiring.handlers("peer-callback");
    private final Map<PeerAddress, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Set<PeerAddress> ready = ConcurrentHashMap.newKeySet();
    private final Map<PeerAddress, Long> lostNanos = new ConcurrentHashMap<>();
    private volatile boolean closed;

    private PeerChannels(PeerProtection protection) {
        this.dialler = new Dialler(protection);
    }

    /// @throws java.io.UncheckedIOException the certificates cannot be read
    public static PeerChannels open(Optional<PeerTls> tls) {
        return open(tls, Optional.empty());
    }

    /// As above, to nodes that know `secret`.
    public static PeerChannels open(Optional<PeerTls> tls, Optional<PeerSecret> secret) {
        return open(PeerProtection.of(tls, secret));
    }

    public static PeerChannels open(PeerProtection protection) {
        return new PeerChannels(protection);
    }

    /// The connection to `address`; dialled when the first call needs it. Calls fail at once, as
    /// UNAVAILABLE, while it cannot be had.
    public ManagedChannel to(PeerAddress address) {
        if (closed) {
            throw new IllegalStateException("the connections to other nodes are closed");
        }
        return channels.computeIfAbsent(address, this::open);
    }

    private ManagedChannel open(PeerAddress address) {
        var plain = InsecureChannelCredentials.create(); // The dialler adds TLS below gRPC.
        var builder =
                AnyHostResolver.isNeededFor(address)
                        ? NettyChannelBuilder.forTarget(AnyHostResolver.target(address), plain)
                        : NettyChannelBuilder.forAddress(address.host(), address.port(), plain);
        var channel =
                builder.channelFactory(() -> dialler.socketTo(address))
                        .eventLoopGroup(eventLoop)
                        .executor(handlers)
                        .proxyDetector(_ -> null)
                        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, DIAL_TIMEOUT_MS)
                        .disableRetry()
                        .maxInboundMessageSize(Wiring.MAX_MESSAGE_BYTES)
                        .flowControlWindow(Wiring.WINDOW_BYTES)
                        .keepAliveTime(KEEP_ALIVE_MS, TimeUnit.MILLISECONDS)
                        .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                        .keepAliveWithoutCalls(true)
                        .build();
        watch(address, channel);
        return channel;
    }

    private void watch(PeerAddress address, ManagedChannel channel) {
        var state = channel.getState(false);
        note(address, state);
        if (state == ConnectivityState.TRANSIENT_FAILURE) {
            redial(address, channel);
        } else if (state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(state, () -> watch(address, channel));
        }
    }

    private void note(PeerAddress address, ConnectivityState state) {
        if (state == ConnectivityState.READY) {
            ready.add(address);
            lostNanos.remove(address);
        } else if (ready.contains(address)) {
            lostNanos.put(address, System.nanoTime());
            ready.remove(address);
        }
    }

    /// Whether the connection to `address` broke a moment ago, and there is no other yet.
    public boolean hasLost(PeerAddress address) {
        // A client that has lost the same node may be here before the news of the channel is.
        if (ready.contains(address) && !isReady(channels.get(address))) {
            return true;
        }
        var since = lostNanos.get(address);
        return since != null && System.nanoTime() - since < LOST_NANOS;
    }

    private static boolean isReady(ManagedChannel channel) {
        return channel.getState(false) == ConnectivityState.READY;
    }

    private void redial(PeerAddress address, ManagedChannel channel) {
        if (eventLoop.isShuttingDown()) {
            return;
        }
        var _ =
                eventLoop.schedule(
                        () -> {
                            if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                                channel.resetConnectBackoff();
                                redial(address, channel);
                            } else {
                                watch(address, channel);
                            }
                        },
                        REDIAL_MS,
                        TimeUnit.MILLISECONDS);
    }

    /// Dials `address` anew, says nothing and hangs up: tells a dead process from a silent one.
    ///
    /// @param timeoutMs how long to wait before it counts as silent
    public CompletableFuture<Probe> probe(PeerAddress address, long timeoutMs) {
        return closed
                ? CompletableFuture.completedFuture(Probe.SILENT)
                : Probing.of(address, timeoutMs, handlers);
    }

    /// Cuts every connection; calls under way fail as UNAVAILABLE.
    @Override
    public void close() {
        closed = true;
        channels.values().forEach(ManagedChannel::shutdownNow);
        Wiring.close(eventLoop);
    }
}
