package io.moldau.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.moldau.metadata.PartitionImage;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Collects a node's metrics on demand and renders them for Prometheus. Not thread-safe.
///
/// Metrics with few series are meters in a Micrometer registry. [NodeMetricsCollector] creates
/// those with many series for each scrape.
public final class NodeMetrics {
    private static final ExpositionFormatWriter TEXT = PrometheusTextFormatWriter.create();
    private static final ExpositionFormatWriter OPEN_METRICS = OpenMetricsTextFormatWriter.create();
    private static final int INITIAL_BUFFER_BYTES = 64 * 1024;

    private final NodeStats node;
    private int lastBytes = INITIAL_BUFFER_BYTES;
    private @Nullable PrometheusMeterRegistry registry;
    private NodeMetricsCollector collector;

    public NodeMetrics(NodeStats node) {
        this.node = node;
    }

    /// The response to one scrape.
    ///
    /// @param body valid up to `length`; must not be modified
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record ScrapeResponse(String contentType, byte[] body, int length) {}

    /// @param acceptHeader the `Accept` header, which selects OpenMetrics or, by default, the
    ///   Prometheus text format
    public ScrapeResponse scrape(@Nullable String acceptHeader) {
        boolean openMetrics = OPEN_METRICS.accepts(acceptHeader);
        var writer = openMetrics ? OPEN_METRICS : TEXT;
        var buffer = new ScrapeBuffer(lastBytes + lastBytes / 8);
        var sink = new PrometheusMetricSink(buffer, openMetrics);
        read(sink);
        try {
            writer.write(buffer, new MetricSnapshots(sink.snapshots()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        lastBytes = buffer.length();
        return new ScrapeResponse(writer.getContentType(), buffer.bytes(), buffer.length());
    }

    void read(MetricSink sink) {
        var meters = registry().getPrometheusRegistry();
        collector.collect(sink);
        meters.scrape().forEach(sink::add);
    }

    /// Creates the registry at the first scrape, so that a node that is never scraped does not need
    /// one.
    private PrometheusMeterRegistry registry() {
        if (registry == null) {
            var created = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            collector = new NodeMetricsCollector(node);
            process(created);
            quorum(created);
            cluster(created);
            node.disks().forEach(disk -> disk(created, disk.directory()));
            disks(created);
            LogMetrics.register(node, created);
            descriptors(created);
            registry = created;
        }
        return registry;
    }

    private static void process(MeterRegistry meters) {
        new JvmMemoryMetrics().bindTo(meters);
        new JvmThreadMetrics().bindTo(meters);
        new ProcessorMetrics().bindTo(meters);
        new FileDescriptorMetrics().bindTo(meters);
        new UptimeMetrics().bindTo(meters);
    }

    private void quorum(MeterRegistry meters) {
        gauge(meters, "moldau.quorum.term", "Current Raft term", n -> n.quorum().leaderEpoch());
        gauge(
                meters,
                "moldau.quorum.leader",
                "Node id of the quorum leader; -1 if there is none",
                n -> n.quorum().leaderId());
        gauge(
                meters,
                "moldau.quorum.voters",
                "Voters of the metadata quorum",
                n -> n.quorum().voters().size());
        gauge(
                meters,
                "moldau.quorum.observers",
                "Observers of the metadata quorum",
                n -> n.quorum().observers().size());
        FunctionCounter.builder("moldau.quorum.committed", node, n -> n.quorum().highWatermark())
                .description("Log entries that the metadata quorum has committed")
                .register(meters);
        FunctionCounter.builder("moldau.quorum.applied", node, n -> n.image().appliedIndex())
                .description("Log entries that this node has applied")
                .register(meters);
    }

    private void cluster(MeterRegistry meters) {
        gauge(meters, "moldau.nodes", "Registered nodes", n -> n.image().nodes().size());
        gauge(
                meters,
                "moldau.nodes.fenced",
                "Fenced nodes",
                n -> n.image().nodes().values().stream().filter(m -> m.fenced()).count());
        gauge(meters, "moldau.topics", "Topics in the cluster", n -> n.image().topics().size());
        gauge(
                meters,
                "moldau.partitions.leaderless",
                "Partitions in the cluster without a leader",
                n -> count(n, p -> p.leader() == PartitionImage.NO_LEADER));
        gauge(
                meters,
                "moldau.partitions.under.replicated",
                "Under-replicated partitions in the cluster",
                n -> count(n, p -> p.isr().size() < p.replicas().size()));
    }

    /// Uses the names that dashboards expect.
    private void descriptors(MeterRegistry meters) {
        gauge(meters, "process.open.fds", "Open file descriptors", NodeStats::descriptorsUsed);
        gauge(
                meters,
                "process.max.fds",
                "Maximum number of open file descriptors",
                NodeStats::descriptorsMax);
    }

    /// Uses Kafka's names where those exist, such as `kafka.log:type=LogManager`.
    private void disks(MeterRegistry meters) {
        gauge(
                meters,
                "kafka.log.logmanager.offlinelogdirectorycount",
                "Data directories that are offline",
                n -> n.disks().stream().filter(disk -> !disk.online()).count());
        gauge(
                meters,
                "kafka.server.replicamanager.offlinereplicacount",
                "Replicas on this node that are offline because their disk or log has failed",
                NodeStats::offlineReplicas);
    }

    private void disk(MeterRegistry meters, String directory) {
        disk(
                meters,
                "kafka.log.logmanager.logdirectoryoffline",
                "logdirectory",
                directory,
                "1 if the data directory is offline",
                disk -> disk.online() ? 0 : 1);
        disk(
                meters,
                "moldau.disk.free.bytes",
                "directory",
                directory,
                "Free space on the disk",
                DiskStats::freeBytes);
        disk(
                meters,
                "moldau.disk.min.free.bytes",
                "directory",
                directory,
                "Free space below which produce requests are rejected (disk.min.free.bytes)",
                DiskStats::minFreeBytes);
        disk(
                meters,
                "moldau.disk.full",
                "directory",
                directory,
                "0 if there is enough free space, 1 if produce requests are rejected, 2 if"
                        + " replication has stopped too",
                disk -> disk.spaceLevel().level());
    }

    private void disk(
            MeterRegistry meters,
            String name,
            String tag,
            String directory,
            String help,
            ToDoubleFunction<DiskStats> value) {
        Gauge.builder(
                        name,
                        node,
                        n ->
                                n.disks().stream()
                                        .filter(disk -> disk.directory().equals(directory))
                                        .mapToDouble(value)
                                        .findFirst()
                                        .orElse(Double.NaN))
                .tag(tag, directory)
                .description(help)
                .register(meters);
    }

    private static long count(NodeStats node, Predicate<PartitionImage> condition) {
        return node.image().topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(condition)
                .count();
    }

    private void gauge(
            MeterRegistry meters, String name, String help, ToDoubleFunction<NodeStats> value) {
        Gauge.builder(name, node, value).description(help).register(meters);
    }
}
