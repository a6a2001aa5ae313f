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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts connections and enforces their limits as Kafka does. At the limit of a listener or of the
/// broker, accepting stops and new connections wait in the listen backlog. Connections beyond the
/// limit of an IP address are closed.
///
/// Thread-safe: listeners may run on different event loops.
final class ConnectionQuotas {
    private static final Logger LOGGER = LoggerFactory.getLogger(ConnectionQuotas.class);

    /// Completes when the connection is closed and all of its requests have completed.
    static final AttributeKey<CompletableFuture<Void>> CONNECTION_FINISHED =
            AttributeKey.valueOf("connectionFinished");

    /// The limits in effect, with the hosts of the overrides resolved.
    private record Resolved(ConnectionLimits limits, Map<InetAddress, Integer> overrides) {}

    private final AtomicInteger total = new AtomicInteger();
    private final Map<InetAddress, Integer> byAddress = new ConcurrentHashMap<>();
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
            client.closeFuture()
                    .addListener(_ -> {
                        var finished = client.attr(CONNECTION_FINISHED).get();
                        if (finished == null) {
                            release(address); // It closed before it was initialized.
                        } else {
                            var _ = finished.thenRun(() -> release(address));
                        }
                    });
            listenerQuotas.forEach(ListenerQuota::updateAccepting);
            return true;
        }

        private void release(InetAddress address) {
            if (address != null) {
                byAddress.computeIfPresent(address, (_, count) -> count > 1 ? count - 1 : null);
            }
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

    private boolean tryAcquireForAddress(InetAddress address) {
        var resolved = current;
        int max = resolved.overrides().getOrDefault(address, resolved.limits().perIp());
        int count = byAddress.merge(address, 1, Integer::sum);
        if (count <= max) {
            return true;
        }
        byAddress.computeIfPresent(address, (_, n) -> n > 1 ? n - 1 : null);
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
