package io.moldau.broker.metrics;

import com.sun.management.OperatingSystemMXBean;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/// Process metrics under the names that JMX exporters use, and the idle ratios of the thread pools.
/// Not thread-safe.
public final class ProcessMetrics extends MetricSource {
    private static final Path IO = Path.of("/proc/self/io");
    private static final double MS_PER_SECOND = 1_000;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

    /// Only for the library's metrics of the JVM.
    private final PrometheusMeterRegistry meters =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    /// The busy time of each thread pool.
    private final Map<String, Rate> busy = new HashMap<>();

    private final DoubleSupplier shardBusyNanos;
    private final LongSupplier descriptorsUsed;
    private final LongSupplier descriptorsMax;

    /// @param shardBusyNanos the average busy time of the shard threads since startup
    /// @param descriptorsUsed the number of open file descriptors, or -1 if unknown
    public ProcessMetrics(
            DoubleSupplier shardBusyNanos,
            LongSupplier descriptorsUsed,
            LongSupplier descriptorsMax) {
        this.shardBusyNanos = shardBusyNanos;
        this.descriptorsUsed = descriptorsUsed;
        this.descriptorsMax = descriptorsMax;
        new JvmMemoryMetrics().bindTo(meters);
        new JvmThreadMetrics().bindTo(meters);
        new ProcessorMetrics().bindTo(meters);
        new FileDescriptorMetrics().bindTo(meters);
        new UptimeMetrics().bindTo(meters);
    }

    @Override
    protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
        sink.info(
                "kafka_exporter_build",
                "Placeholder for dashboards that use this kafka_exporter metric to discover nodes",
                new InfoDataPointSnapshot(Labels.EMPTY));
        jvm(sink);
        meters.getPrometheusRegistry().scrape().forEach(sink::add);
        // Dashboards expect these names.
        sink.gauge("process_open_fds", "Open file descriptors", descriptorsUsed.getAsLong());
        sink.gauge(
                "process_max_fds",
                "Maximum number of open file descriptors",
                descriptorsMax.getAsLong());
        sink.gauge(
                "kafka_network_socketserver_networkprocessoravgidle_percent",
                "Fraction of time (0 to 1) in which the shard threads use no CPU",
                idle("network", networkCpuNanos(), nowNanos));
        sink.gauge(
                "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
                "Fraction of time (0 to 1) in which the shard threads are idle",
                idle("partitions", shardBusyNanos.getAsDouble(), nowNanos));
        disk("read_bytes", "Bytes that the process has read from disk", sink);
        disk("write_bytes", "Bytes that the process has written to disk", sink);
    }

    private void jvm(MetricSink sink) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
            sink.counter(
                    "process_cpu_seconds",
                    "CPU time of the process",
                    system.getProcessCpuTime() / (double) TimeUnit.SECONDS.toNanos(1));
        }
        sink.gauge("jvm_threads_current", "Threads", threads.getThreadCount());
        var memory = ManagementFactory.getMemoryMXBean();
        var areas =
                Map.of(
                        "heap", memory.getHeapMemoryUsage(),
                        "nonheap", memory.getNonHeapMemoryUsage());
        sink.gauges(
                "jvm_memory_bytes_used",
                "Memory in use",
                MetricRows.of(areas.entrySet(), area -> List.of("area", area.getKey())),
                (Map.Entry<String, MemoryUsage> area) -> area.getValue().getUsed());
        sink.add(
                new SummarySnapshot(
                        new MetricMetadata(
                                "jvm_gc_collection_seconds", "Time spent in garbage collection"),
                        ManagementFactory.getGarbageCollectorMXBeans().stream()
                                .map(ProcessMetrics::collections)
                                .toList()));
    }

    private static SummaryDataPointSnapshot collections(GarbageCollectorMXBean collector) {
        return new SummaryDataPointSnapshot(
                collector.getCollectionCount(),
                collector.getCollectionTime() / MS_PER_SECOND,
                Quantiles.EMPTY,
                Labels.of("gc", collector.getName()),
                Exemplars.EMPTY,
                0);
    }

    private double idle(String pool, double busyNanos, long nowNanos) {
        double perSecond =
                busy.computeIfAbsent(pool, _ -> new Rate(busyNanos, nowNanos))
                        .perSecond(busyNanos, nowNanos);
        return Math.clamp(1 - perSecond / TimeUnit.SECONDS.toNanos(1), 0, 1);
    }

    /// Returns the average CPU time of the shard threads, which also do the network I/O. The time
    /// of the listeners' separate threads counts as theirs.
    private double networkCpuNanos() {
        int shards = 0;
        double nanos = 0;
        for (var thread : threads.getThreadInfo(threads.getAllThreadIds())) {
            var name = thread == null ? "" : thread.getThreadName();
            if (name.startsWith("shard-") || name.startsWith("net-")) {
                shards += name.startsWith("shard-") ? 1 : 0;
                nanos += (double) Math.max(0, threads.getThreadCpuTime(thread.getThreadId()));
            }
        }
        return nanos / Math.max(1, shards);
    }

    /// Available only on Linux.
    private static void disk(String field, String help, MetricSink sink) {
        try (var lines = Files.lines(IO)) {
            lines.filter(line -> line.startsWith(field + ":"))
                    .mapToLong(line -> Long.parseLong(line.substring(field.length() + 1).trim()))
                    .forEach(bytes ->
                            sink.gauge(
                                    "kafka_server_kafkaserver_linux_disk_" + field, help, bytes));
        } catch (IOException _) {
            // The metric is omitted.
        }
    }
}
