package io.moldau.broker.jmx;

import io.moldau.broker.net.SocketServer;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.shard.Shards;
import io.moldau.broker.traffic.ClientObserver.ConnectionEvent;
import io.moldau.env.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The listeners and the load of the shard threads, which do the work of both Kafka's network
/// threads and its request handlers. Each listener is reported as one network processor.
final class NetworkBeans {
    private static final String SERVER = "kafka.network:type=SocketServer,name=";
    private static final String POOL = "kafka.server:type=KafkaRequestHandlerPool,name=";
    private static final String SOCKETS = "socket-server-metrics";

    private record Software(String name, String version, String listener) {}

    private NetworkBeans() {}

    static void define(MetricScope scope, MonitoredNode node, ClientCounters counters) {
        var server = node.server();
        scope.gauge(SERVER + "MemoryPoolUsed", server::queuedRequestBytes);
        scope.gauge(
                SERVER + "MemoryPoolAvailable",
                () -> server.queuedRequestBytesMax() - server.queuedRequestBytes());
        threads(scope, node.replicas().shards(), node.clock());
        counters.listeners.forEach((name, traffic) -> listener(scope, server, name, traffic));
        software(scope, server);
    }

    private static void threads(MetricScope scope, Shards shards, Clock clock) {
        LongSupplier idleClock = () -> clock.monotonicNanos() - (long) shards.busyNanos();
        long start = idleClock.getAsLong();
        // The two times are not read at once, but a count must never decrease.
        var highest = new AtomicLong();
        LongSupplier idleNanos =
                () -> highest.accumulateAndGet(idleClock.getAsLong() - start, Math::max);
        for (var name :
                List.of("RequestHandlerAvgIdlePercent", "BrokerRequestHandlerAvgIdlePercent")) {
            scope.meter(POOL + name, "percent", TimeUnit.NANOSECONDS, idleNanos);
        }
        var idle = scope.rate(() -> idleNanos.getAsLong() / 1e9);
        scope.gauge(
                SERVER + "NetworkProcessorAvgIdlePercent", () -> Math.min(1, idle.getAsDouble()));
        scope.gauge(
                "kafka.network:type=RequestChannel,name=RequestQueueSize",
                () -> shards.all().stream().mapToInt(Shard::queuedTasks).sum());
    }

    private static void listener(
            MetricScope scope,
            SocketServer server,
            String listener,
            ClientCounters.ListenerCounters traffic) {
        var group = scope.group(SOCKETS, "listener", listener, "networkProcessor", "0");
        group.measure(
                "connection-count", () -> server.connectionsByListener().getOrDefault(listener, 0));
        var totals =
                new HashMap<>(
                        Map.of(
                                "request",
                                traffic.requests,
                                "response",
                                traffic.responses,
                                "incoming-byte",
                                traffic.bytesIn,
                                "outgoing-byte",
                                traffic.bytesOut));
        for (var event : ConnectionEvent.values()) {
            totals.put(nameOf(event), ClientCounters.counter(traffic.events, event));
        }
        totals.forEach((name, total) -> {
            group.measure(name + "-total", total::doubleValue);
            group.measure(name + "-rate", scope.rate(total::doubleValue));
        });
        scope.group(SOCKETS, "listener", listener)
                .measure(
                        "connection-accept-rate",
                        scope.rate(traffic.events.get(ConnectionEvent.OPENED)::doubleValue));
    }

    private static String nameOf(ConnectionEvent event) {
        return switch (event) {
            case OPENED -> "connection-creation";
            case AUTHENTICATED -> "successful-authentication";
            case AUTHENTICATION_FAILED -> "failed-authentication";
            case CLOSED -> "connection-close";
        };
    }

    private static void software(MetricScope scope, SocketServer server) {
        var counts = new Cached<>(() -> countBySoftware(server));
        scope.forEach(
                "client software",
                () -> counts.get().keySet(),
                (child, software) -> {
                    var group =
                            child.group(
                                    SOCKETS,
                                    "clientSoftwareName",
                                    software.name(),
                                    "clientSoftwareVersion",
                                    software.version(),
                                    "listener",
                                    software.listener(),
                                    "networkProcessor",
                                    "0");
                    group.gauge("connections", () -> counts.get().getOrDefault(software, 0));
                });
    }

    private static Map<Software, Integer> countBySoftware(SocketServer server) {
        var counts = new HashMap<Software, Integer>();
        for (var client : server.clients()) {
            if (MetricGroup.fitsInName(client.library(), client.version())) {
                counts.merge(
                        new Software(client.library(), client.version(), client.listener()),
                        1,
                        Integer::sum);
            }
        }
        return counts;
    }
}
