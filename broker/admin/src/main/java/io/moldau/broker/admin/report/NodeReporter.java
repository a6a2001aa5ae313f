package io.moldau.broker.admin.report;

import io.moldau.broker.access.AuthorizationDenial;
import io.moldau.broker.access.RecentDenials;
import io.moldau.broker.admin.cluster.LimitUsage;
import io.moldau.broker.admin.cluster.NodeQueries.ClientsReport;
import io.moldau.broker.admin.cluster.NodeQueries.CorruptReplica;
import io.moldau.broker.admin.cluster.NodeQueries.DenialsReport;
import io.moldau.broker.admin.cluster.NodeQueries.InvalidProducersReport;
import io.moldau.broker.admin.cluster.NodeQueries.NodeReport;
import io.moldau.broker.admin.cluster.NodeQueries.StoreReport;
import io.moldau.broker.admin.cluster.NodeQueries.TrafficReport;
import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.broker.admin.model.ClusterModel.Disk;
import io.moldau.broker.admin.model.ClusterModel.InvalidProducer;
import io.moldau.broker.admin.model.ClusterModel.Traffic;
import io.moldau.broker.admin.model.ClusterModel.TrafficSample;
import io.moldau.broker.admin.model.ProblemList;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.metrics.DiskStats;
import io.moldau.broker.net.ConnectedClient;
import io.moldau.broker.net.SocketServer;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.security.CertificateValidity;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.broker.traffic.TrafficHistory;
import io.moldau.broker.traffic.TrafficStats;
import io.moldau.env.Clock;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// Reports this node's disks, traffic, clients and denials.
public final class NodeReporter {
    private static final int CORRUPT_REPLICAS_MAX = 1_000;

    private final ReplicaManager replicaManager;
    private final SocketServer server;
    private final RateSampler<Counters> sampler;

    private record Counters(
            TrafficStats traffic, Map<ApiKeys, RequestTimes.ApiStats> times, long busyNanos) {}

    public NodeReporter(ReplicaManager replicaManager, SocketServer server, Clock clock) {
        this.replicaManager = replicaManager;
        this.server = server;
        this.sampler =
                new RateSampler<>(
                        () ->
                                new Counters(
                                        replicaManager.traffic().totals(),
                                        server.requestTimes().snapshot(),
                                        (long) replicaManager.shards().busyNanos()),
                        clock);
    }

    /// @param otherLimits all but that of connections
    public NodeReport report(
            List<CertificateValidity> certificates,
            Optional<String> stall,
            Optional<String> overload,
            List<LimitUsage> otherLimits,
            boolean isAuditLogFailing,
            @Nullable StoreReport store,
            @Nullable String backupProblem) {
        var interval = sampler.sample();
        var limits = Stream.concat(otherLimits.stream(), Stream.of(connections())).toList();
        return new NodeReport(
                server.connectionCount(),
                replicaManager.logManager().directories().stream().map(NodeReporter::disk).toList(),
                interval.map(NodeReporter::traffic).orElse(null),
                certificates.stream()
                        .map(CertificateValidity::daysLeft)
                        .min(Long::compare)
                        .orElse(null),
                stall.orElse(null),
                overload.orElse(null),
                interval.map(samples -> samples.rate(Counters::busyNanos) / 1e9).orElse(null),
                limits,
                isAuditLogFailing
                        ? "cannot write its audit log: check the disk and the permissions of audit.log.file"
                        : null,
                store,
                backupProblem,
                replicaManager
                        .index()
                        .corrupt()
                        .limit(CORRUPT_REPLICAS_MAX)
                        .map(each ->
                                new CorruptReplica(each.name().topic(), each.name().partition()))
                        .toList());
    }

    private LimitUsage connections() {
        double fraction = (double) server.connectionCount() / Math.max(1, server.connectionsMax());
        return new LimitUsage(
                LimitUsage.Kind.CONNECTIONS,
                fraction,
                fraction > ProblemList.LIMIT_USAGE_MAX
                        ? server.addressWithMostConnections()
                                .map(InetAddress::getHostAddress)
                                .orElse(null)
                        : null);
    }

    private static Disk disk(DataDir directory) {
        var stats = DiskStats.of(directory);
        return new Disk(
                stats.directory(),
                stats.online(),
                stats.spaceLevel() != DiskSpaceLevel.ENOUGH,
                totalBytes(directory),
                stats.freeBytes(),
                stats.minFreeBytes(),
                stats.problem().isEmpty() ? null : stats.problem(),
                stats.syncMedian() == null ? null : stats.syncMedian().ms());
    }

    private static @Nullable Long totalBytes(DataDir directory) {
        var logs = directory.logs();
        try {
            return logs == null || !directory.isResponsive() ? null : logs.capacityBytes();
        } catch (UncheckedIOException _) {
            return null;
        }
    }

    private static Traffic traffic(RateSampler.Interval<Counters> interval) {
        return new Traffic(
                interval.rate(counters -> counters.traffic().recordsIn()),
                interval.rate(counters -> counters.traffic().bytesIn()),
                interval.rate(counters -> counters.traffic().bytesOut()),
                quantileMs(interval, ApiKeys.PRODUCE, 0.5),
                quantileMs(interval, ApiKeys.PRODUCE, 0.99),
                quantileMs(interval, ApiKeys.FETCH, 0.5),
                quantileMs(interval, ApiKeys.FETCH, 0.99));
    }

    private static @Nullable Double quantileMs(
            RateSampler.Interval<Counters> interval, ApiKeys key, double quantile) {
        var earlier = interval.earlier().times().get(key);
        var later = interval.later().times().get(key);
        if (later == null) {
            return null;
        }
        var durations = earlier == null ? later.total() : later.total().since(earlier.total());
        return durations.count() == 0 ? null : durations.quantileSeconds(quantile) * 1000;
    }

    public static TrafficReport recentTraffic(TrafficHistory history) {
        return new TrafficReport(history.samples().stream().map(NodeReporter::sample).toList());
    }

    private static TrafficSample sample(TrafficHistory.Sample sample) {
        return new TrafficSample(
                sample.atMs(),
                sample.recordsIn(),
                sample.bytesIn(),
                sample.bytesOut(),
                Float.isNaN(sample.produceP50Ms()) ? null : (double) sample.produceP50Ms(),
                Float.isNaN(sample.produceP99Ms()) ? null : (double) sample.produceP99Ms(),
                List.of());
    }

    /// @param clientMetrics a summary of each client's pushed metrics, by address
    public ClientsReport clients(Map<String, String> clientMetrics) {
        return new ClientsReport(clients(replicaManager.nodeId(), server.clients(), clientMetrics));
    }

    public static List<Client> clients(
            int nodeId, List<ConnectedClient> clients, Map<String, String> clientMetrics) {
        return clients.stream()
                .map(client ->
                        new Client(
                                nodeId,
                                client.connection(),
                                client.listener(),
                                client.address(),
                                client.principal(),
                                client.clientId(),
                                client.library(),
                                client.version(),
                                client.requests(),
                                client.receivedBytes(),
                                client.sentBytes(),
                                clientMetrics.get(client.address()),
                                client.throttleTimeMs()))
                .toList();
    }

    public InvalidProducersReport invalidProducers() {
        return new InvalidProducersReport(
                replicaManager.validation().invalidProducers().latest().stream()
                        .map(each ->
                                new InvalidProducer(
                                        replicaManager.nodeId(),
                                        each.producer().topic(),
                                        each.producer().principal(),
                                        each.producer().host(),
                                        each.producer().clientId(),
                                        each.rejected(),
                                        each.stored(),
                                        each.lastAtMs(),
                                        each.last().summary()))
                        .toList());
    }

    public DenialsReport denials(RecentDenials denials) {
        return new DenialsReport(denials(replicaManager.nodeId(), denials));
    }

    public static List<Denial> denials(int nodeId, RecentDenials denials) {
        return denials.latest().stream().map(denial -> denial(nodeId, denial)).toList();
    }

    private static Denial denial(int nodeId, AuthorizationDenial denial) {
        var request = denial.authorizationRequest();
        return new Denial(
                nodeId,
                denial.lastAtMs(),
                denial.count(),
                request.principal(),
                request.host(),
                denial.clientId(),
                denial.apiKey().name,
                request.operation(),
                request.resource().type(),
                request.resource().name(),
                denial.result().reason());
    }
}
