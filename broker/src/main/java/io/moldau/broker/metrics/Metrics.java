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
/// Metrics with few series are meters in a Micrometer registry. [NodeCollector] creates those with
/// many series for each scrape.
public final class Metrics {
    private static final ExpositionFormatWriter TEXT = PrometheusTextFormatWriter.create();
    private static final ExpositionFormatWriter OPEN_METRICS = OpenMetricsTextFormatWriter.create();
    private static final int FIRST_BYTES = 64 * 1024;

    private final NodeFigures node;
    private int lastBytes = FIRST_BYTES;
    private @Nullable PrometheusMeterRegistry registry;
    private NodeCollector collector;

    public Metrics(NodeFigures node) {
        this.node = node;
    }

    /// The response to one scrape.
    ///
    /// @param body valid up to `length`; must not be modified
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Page(String contentType, byte[] body, int length) {}

    /// @param accepted the `Accept` header, which selects OpenMetrics or, by default, the
    ///     Prometheus text format
    public Page scrape(@Nullable String accepted) {
        boolean open = OPEN_METRICS.accepts(accepted);
        var writer = open ? OPEN_METRICS : TEXT;
        var page = new PageBuffer(lastBytes + lastBytes / 8);
        var families = new PageFamilies(page, open);
        read(families);
        try {
            writer.write(page, new MetricSnapshots(families.others()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        lastBytes = page.length();
        return new Page(writer.getContentType(), page.bytes(), page.length());
    }

    void read(Families into) {
        var meters = registry().getPrometheusRegistry();
        collector.collect(into);
        meters.scrape().forEach(into::add);
    }

    /// Creates the registry at the first scrape, so that a node that is never scraped does not need
    /// one.
    private PrometheusMeterRegistry registry() {
        if (registry == null) {
            var made = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            collector = new NodeCollector(node);
            process(made);
            quorum(made);
            cluster(made);
            node.disks().forEach(disk -> disk(made, disk.directory()));
            disks(made);
            LogMetrics.register(node, made);
            descriptors(made);
            registry = made;
        }
        return registry;
    }

    private static void process(MeterRegistry into) {
        new JvmMemoryMetrics().bindTo(into);
        new JvmThreadMetrics().bindTo(into);
        new ProcessorMetrics().bindTo(into);
        new FileDescriptorMetrics().bindTo(into);
        new UptimeMetrics().bindTo(into);
    }

    private void quorum(MeterRegistry into) {
        gauge(into, "moldau.quorum.term", "Current Raft term", n -> n.quorum().leaderEpoch());
        gauge(
                into,
                "moldau.quorum.leader",
                "Node id of the quorum leader; -1 if there is none",
                n -> n.quorum().leaderId());
        gauge(
                into,
                "moldau.quorum.voters",
                "Voters of the metadata quorum",
                n -> n.quorum().voters().size());
        gauge(
                into,
                "moldau.quorum.observers",
                "Observers of the metadata quorum",
                n -> n.quorum().observers().size());
        FunctionCounter.builder("moldau.quorum.committed", node, n -> n.quorum().highWatermark())
                .description("Log entries that the metadata quorum has committed")
                .register(into);
        FunctionCounter.builder("moldau.quorum.applied", node, n -> n.image().appliedIndex())
                .description("Log entries that this node has applied")
                .register(into);
    }

    private void cluster(MeterRegistry into) {
        gauge(into, "moldau.nodes", "Registered nodes", n -> n.image().nodes().size());
        gauge(
                into,
                "moldau.nodes.fenced",
                "Fenced nodes",
                n -> n.image().nodes().values().stream().filter(m -> m.fenced()).count());
        gauge(into, "moldau.topics", "Topics in the cluster", n -> n.image().topics().size());
        gauge(
                into,
                "moldau.partitions.leaderless",
                "Partitions in the cluster without a leader",
                n -> count(n, p -> p.leader() == PartitionImage.NO_LEADER));
        gauge(
                into,
                "moldau.partitions.under.replicated",
                "Under-replicated partitions in the cluster",
                n -> count(n, p -> p.isr().size() < p.replicas().size()));
    }

    /// Uses the names that dashboards expect.
    private void descriptors(MeterRegistry into) {
        gauge(into, "process.open.fds", "Open file descriptors", NodeFigures::descriptorsUsed);
        gauge(
                into,
                "process.max.fds",
                "Maximum number of open file descriptors",
                NodeFigures::descriptorsMax);
    }

    /// Uses Kafka's names where those exist, such as `kafka.log:type=LogManager`.
    private void disks(MeterRegistry into) {
        gauge(
                into,
                "kafka.log.logmanager.offlinelogdirectorycount",
                "Data directories that are offline",
                n -> n.disks().stream().filter(disk -> !disk.online()).count());
        gauge(
                into,
                "kafka.server.replicamanager.offlinereplicacount",
                "Replicas on this node that are offline because their disk or log has failed",
                NodeFigures::offlineReplicas);
    }

    private void disk(MeterRegistry into, String directory) {
        disk(
                into,
                "kafka.log.logmanager.logdirectoryoffline",
                "logdirectory",
                directory,
                "1 if the data directory is offline",
                disk -> disk.online() ? 0 : 1);
        disk(
                into,
                "moldau.disk.free.bytes",
                "directory",
                directory,
                "Free space on the disk",
                DiskFigures::freeBytes);
        disk(
                into,
                "moldau.disk.min.free.bytes",
                "directory",
                directory,
                "Free space below which produce requests are rejected (disk.min.free.bytes)",
                DiskFigures::minFreeBytes);
        disk(
                into,
                "moldau.disk.full",
                "directory",
                directory,
                "0 if there is enough free space, 1 if produce requests are rejected, 2 if replication has stopped too",
                disk -> disk.room().level());
    }

    private void disk(
            MeterRegistry into,
            String name,
            String tag,
            String directory,
            String what,
            ToDoubleFunction<DiskFigures> value) {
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
                .description(what)
                .register(into);
    }

    private static long count(NodeFigures node, Predicate<PartitionImage> condition) {
        return node.image().topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(condition)
                .count();
    }

    private void gauge(
            MeterRegistry into, String name, String what, ToDoubleFunction<NodeFigures> value) {
        Gauge.builder(name, node, value).description(what).register(into);
    }
}
