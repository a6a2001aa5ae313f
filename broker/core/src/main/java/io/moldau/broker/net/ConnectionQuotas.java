package io.moldau.broker.net;

import io.moldau.broker.api.Futures;
import io.moldau.env.RepetitionLimiter;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts connections and enforces their limits as Kafka does. At the limit of a listener or of the
/// broker, accepting stops and new connections wait in the listen backlog. Connections beyond the
/// limit of an IP address are closed.
///
/// A client that leaves during a request gives up its place in the limit of its address at once.
/// Its requests are still processed and hold memory, so an address can have as many such
/// connections as its limit; further ones keep their places.
///
/// Thread-safe: listeners may run on different event loops.
final class ConnectionQuotas {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionQuotas.class);

    /// Completes when the connection is closed and all of its requests have completed.
    static final AttributeKey<CompletableFuture<Void>> CONNECTION_FINISHED =
            AttributeKey.valueOf("connectionFinished");

    /// Completes when the client can send no more requests. Usually it has disconnected.
    static final AttributeKey<CompletableFuture<Void>> INPUT_ENDED =
            AttributeKey.valueOf("inputEnded");

    /// The limits in effect, with the hosts of the overrides resolved.
    private record Resolved(ConnectionLimits limits, Map<InetAddress, Integer> overrides) {}

    private final AtomicInteger total = new AtomicInteger();
    private final Map<InetAddress, Integer> byAddress = new ConcurrentHashMap<>();
    private final Map<InetAddress, Integer> endedByAddress = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> byListener = new ConcurrentHashMap<>();
    private final List<ListenerQuota> listenerQuotas = new CopyOnWriteArrayList<>();
    private volatile Resolved current;
    private volatile boolean isStarted;
    private ConnectionLimits requested;
    private CompletableFuture<?> lastChange = CompletableFuture.completedFuture(null);

    ConnectionQuotas(ConnectionLimits limits) {
        requested = limits;
        current = resolve(limits);
    }

    void startAccepting() {
        isStarted = true;
        listenerQuotas.forEach(ListenerQuota::updateAccepting);
    }

    /// Applies the limits in the background, because resolving a host may block. Open connections
    /// count against the new limits, but are not closed.
    synchronized void setLimits(ConnectionLimits limits) {
        if (!limits.equals(requested)) {
            requested = limits;
            lastChange =
                    lastChange.whenCompleteAsync(
                            (_, _) -> {
                                current = resolve(limits);
                                listenerQuotas.forEach(ListenerQuota::updateAccepting);
                            },
                            Futures.BACKGROUND_EXECUTOR);
        }
    }

    private static Resolved resolve(ConnectionLimits limits) {
        var overrides = new HashMap<InetAddress, Integer>();
        limits.byHost()
                .forEach((host, max) ->
                        addressesOf(host).forEach(address -> overrides.put(address, max)));
        return new Resolved(limits, overrides);
    }

    private static List<InetAddress> addressesOf(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException _) {
            LOGGER.atWarn()
                    .addKeyValue("host", host)
                    .log("ignoring an unknown host in max.connections.per.ip.overrides");
            return List.of();
        }
    }

    /// The accept state of one socket of a listener. The sockets share the listener's count.
    final class ListenerQuota {
        private final Channel server;
        private final ListenerConfig listener;
        private final AtomicInteger connectionCount;
        private volatile boolean throttled;

        private ListenerQuota(Channel server, ListenerConfig listener) {
            this.server = server;
            this.listener = listener;
            this.connectionCount =
                    byListener.computeIfAbsent(listener.name(), _ -> new AtomicInteger());
        }

        /// Counts `client` until it is closed and all of its requests have completed.
        ///
        /// @return false if its IP address has reached the connection limit
        boolean tryAcquire(Channel client) {
            var remote = client.remoteAddress();
            var address = remote instanceof InetSocketAddress inet ? inet.getAddress() : null;
            if (address != null && !tryAcquireForAddress(address)) {
                return false;
            }
            total.incrementAndGet();
            connectionCount.incrementAndGet();
            var place = new AddressPlace(address);
            var inputEnded = new CompletableFuture<Void>();
            var _ = inputEnded.thenRun(place::onInputEnded);
            client.attr(INPUT_ENDED).set(inputEnded);
            client.closeFuture()
                    .addListener(_ -> {
                        var finished = client.attr(CONNECTION_FINISHED).get();
                        if (finished == null) {
                            release(place); // It closed before it was initialized.
                        } else {
                            var _ = finished.thenRun(() -> release(place));
                        }
                    });
            listenerQuotas.forEach(ListenerQuota::updateAccepting);
            return true;
        }

        private void release(AddressPlace place) {
            place.release();
            total.decrementAndGet();
            connectionCount.decrementAndGet();
            listenerQuotas.forEach(ListenerQuota::updateAccepting);
        }

        /// Stops accepting for `ms`, to enforce the connection creation rate.
        void throttle(long ms) {
            throttled = true;
            updateAccepting();
            var _ =
                    server.eventLoop()
                            .schedule(
                                    () -> {
                                        throttled = false;
                                        updateAccepting();
                                    },
                                    ms,
                                    TimeUnit.MILLISECONDS);
        }

        private boolean mustPauseAccepting() {
            var limits = current.limits();
            var own = limits.byListener().get(listener.name());
            return !isStarted
                    || throttled
                    || connectionCount.get() >= own.connectionsMax()
                    || total.get() - own.connectionsAboveNodeLimit() >= limits.total();
        }

        /// Starts or stops accepting. The condition is evaluated again on the acceptor's event
        /// loop, so that the latest state applies after concurrent changes.
        private void updateAccepting() {
            boolean accepting = server.config().isAutoRead();
            if (accepting != mustPauseAccepting() || !server.isRegistered()) {
                return;
            }
            server.eventLoop()
                    .execute(() -> {
                        server.config().setAutoRead(!mustPauseAccepting());
                        updateAccepting(); // Another thread may just have seen the old value.
                    });
            if (mustPauseAccepting() && !throttled) {
                RepetitionLimiter.atWarn(
                                LOGGER,
                                "stopped accepting connections until some close: reached"
                                        + " max.connections or the file descriptor limit")
                        .addKeyValue("connections", total.get())
                        .log();
            }
        }
    }

    ListenerQuota addListener(Channel server, ListenerConfig listener) {
        var quota = new ListenerQuota(server, listener);
        listenerQuotas.add(quota);
        return quota;
    }

    /// Where one connection is counted for its address.
    private final class AddressPlace {
        /// Null after the release, and for a channel without an IP address.
        private @Nullable InetAddress address;

        private Map<InetAddress, Integer> counts = byAddress;

        AddressPlace(@Nullable InetAddress address) {
            this.address = address;
        }

        synchronized void onInputEnded() {
            if (address != null && tryIncrement(endedByAddress, address, limitOf(address))) {
                decrement(counts, address);
                counts = endedByAddress;
            }
        }

        synchronized void release() {
            if (address != null) {
                decrement(counts, address);
                address = null;
            }
        }
    }

    int limitOf(InetAddress address) {
        var resolved = current;
        return resolved.overrides().getOrDefault(address, resolved.limits().perIp());
    }

    private static boolean tryIncrement(
            Map<InetAddress, Integer> counts, InetAddress address, int max) {
        if (counts.merge(address, 1, Integer::sum) <= max) {
            return true;
        }
        decrement(counts, address);
        return false;
    }

    private static void decrement(Map<InetAddress, Integer> counts, InetAddress address) {
        counts.computeIfPresent(address, (_, count) -> count > 1 ? count - 1 : null);
    }

    private boolean tryAcquireForAddress(InetAddress address) {
        int max = limitOf(address);
        if (tryIncrement(byAddress, address, max)) {
            return true;
        }
        RepetitionLimiter.atWarn(
                        LOGGER, "rejected a connection: too many connections from its IP address")
                .addKeyValue("address", address.getHostAddress())
                .addKeyValue("max", max)
                .log();
        return false;
    }

    Map<String, Integer> connectionsByListener() {
        var counts = new HashMap<String, Integer>();
        byListener.forEach((name, count) -> counts.put(name, count.get()));
        return counts;
    }

    Optional<InetAddress> addressWithMostConnections() {
        return Map.copyOf(byAddress).entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }

    int connectionsMax() {
        return current.limits().total();
    }

    int connections() {
        return total.get();
    }
}
