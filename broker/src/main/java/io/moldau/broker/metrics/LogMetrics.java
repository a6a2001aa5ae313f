package io.moldau.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.moldau.broker.metrics.LogStats.DirectoryStats;
import java.util.function.ToDoubleFunction;

/// Metrics of log recovery, compaction and scrubbing. They use Kafka's names where those exist,
/// such as `kafka.log:type=LogCleaner,name=max-clean-time-secs`.
final class LogMetrics {
    private final NodeStats node;
    private final MeterRegistry registry;

    private LogMetrics(NodeStats node, MeterRegistry registry) {
        this.node = node;
        this.registry = registry;
    }

    static void register(NodeStats node, MeterRegistry registry) {
        var metrics = new LogMetrics(node, registry);
        metrics.cleaner();
        metrics.corruption();
        node.logs().directories().forEach(directory -> metrics.directory(directory.directory()));
    }

    private void cleaner() {
        gauge(
                "kafka.log.logcleaner.max.clean.time.secs",
                "Duration of the last log compaction",
                LogStats::cleanSeconds);
        gauge(
                "kafka.log.logcleaner.max.buffer.utilization.percent",
                "Utilization of the deduplication buffer in the last compaction",
                LogStats::bufferPercent);
        gauge(
                "kafka.log.logcleaner.cleaner.recopy.percent",
                "Percentage of the bytes read that the last compaction rewrote",
                LogStats::recopyPercent);
        gauge(
                "kafka.log.logcleanermanager.max.dirty.percent",
                "Highest dirty percentage of all compacted logs",
                LogStats::maxDirtyPercent);
        gauge(
                "kafka.log.logcleanermanager.time.since.last.run.ms",
                "Milliseconds since the log cleaner last checked the logs",
                LogStats::sinceLastRunMs);
    }

    private void corruption() {
        Gauge.builder("moldau.log.stray.partitions", node, NodeStats::strayPartitions)
                .description("Stray partition directories, which were renamed instead of deleted")
                .register(registry);
        FunctionCounter.builder("moldau.log.damages", node, NodeStats::corruptionsDetected)
                .description("Log corruptions detected")
                .register(registry);
        FunctionCounter.builder("moldau.log.repairs", node, NodeStats::repairsStarted)
                .description("Repairs that truncated corrupt records to replicate them again")
                .register(registry);
        FunctionCounter.builder("moldau.log.scrub.bytes", node, n -> n.logs().scrubbedBytes())
                .description("Segment bytes that the scrubber has read")
                .register(registry);
    }

    private void directory(String directory) {
        directoryGauge(
                directory,
                "kafka.log.logmanager.remaininglogstorecover",
                "dir",
                "Logs that remain to be recovered after an unclean shutdown",
                DirectoryStats::logsToRecover);
        directoryGauge(
                directory,
                "kafka.log.logcleanermanager.uncleanable.partitions.count",
                "logdirectory",
                "Logs that cannot be compacted because of an error",
                DirectoryStats::uncleanable);
        directoryGauge(
                directory,
                "moldau.log.scrub.ended.seconds",
                "directory",
                "End of the last complete scrub, in seconds since the epoch; 0 if there was none",
                stats -> stats.scrubEndedMs() / 1e3);
    }

    private void directoryGauge(
            String directory,
            String name,
            String tag,
            String help,
            ToDoubleFunction<DirectoryStats> value) {
        Gauge.builder(
                        name,
                        node,
                        n ->
                                n.logs().directories().stream()
                                        .filter(stats -> stats.directory().equals(directory))
                                        .mapToDouble(value)
                                        .findFirst()
                                        .orElse(Double.NaN))
                .tag(tag, directory)
                .description(help)
                .register(registry);
    }

    private void gauge(String name, String help, ToDoubleFunction<LogStats> value) {
        Gauge.builder(name, node, n -> value.applyAsDouble(n.logs()))
                .description(help)
                .register(registry);
    }
}
