package io.moldau.broker.admin.report;

import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.broker.admin.report.ClientUsageMeter.ClientKey;
import io.moldau.broker.admin.report.ClientUsageMeter.Usage;
import io.moldau.broker.net.ConnectedClient;
import io.moldau.env.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Reports the clients that use the most of this node's thread time and memory. It waits for no
/// network or shard thread, so it also responds while they are saturated. Thread-safe.
public final class ClientUsageReporter {
    /// The number of clients that are reported for their time, and again for their memory.
    static final int CLIENTS_MAX = 25;

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double PERCENT = 100;

    private final int nodeId;
    private final RateSampler<Map<ClientKey, Usage>> sampler;

    /// @param closed the totals of recently closed connections
    public ClientUsageReporter(
            int nodeId,
            Supplier<List<ConnectedClient>> open,
            Supplier<List<ConnectedClient>> closed,
            Clock clock) {
        var meter = new ClientUsageMeter();
        this.nodeId = nodeId;
        this.sampler = new RateSampler<>(() -> meter.read(closed.get(), open.get()), clock);
    }

    /// Returns the clients with the most time first, and then those with the most memory.
    public synchronized List<ClientUsage> heaviest() {
        var seconds = sampler.sample().map(RateSampler.Interval::seconds);
        var clients = sampler.latest();
        long totalNanos = clients.values().stream().mapToLong(usage -> usage.work().nanos()).sum();
        return Stream.concat(
                        largest(clients, usage -> usage.work().nanos()),
                        largest(clients, Usage::memoryBytes)
                                .filter(client -> clients.get(client).memoryBytes() > 0))
                .distinct()
                .map(client -> {
                    var usage = clients.get(client);
                    double percentNanos = PERCENT * usage.work().nanos();
                    return new ClientUsage(
                            nodeId,
                            client.clientId(),
                            client.principal(),
                            client.host(),
                            usage.connections(),
                            seconds.map(s -> usage.work().requests() / s).orElse(null),
                            seconds.map(s -> percentNanos / NANOS_PER_SECOND / s).orElse(null),
                            seconds.map(_ -> percentNanos / Math.max(1, totalNanos)).orElse(null),
                            usage.memoryBytes());
                })
                .toList();
    }

    private static Stream<ClientKey> largest(
            Map<ClientKey, Usage> clients, ToLongFunction<Usage> amount) {
        return clients.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(amount).reversed()))
                .limit(CLIENTS_MAX)
                .map(Map.Entry::getKey);
    }
}
