package io.moldau.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.moldau.broker.metrics.LogFigures.OfDirectory;
import java.util.function.ToDoubleFunction;

/// Metrics of log recovery, compaction and scrubbing. They use Kafka's names where those exist,
/// such as `kafka.log:type=LogCleaner,name=max-clean-time-secs`.
final class LogMetrics {
    private final NodeFigures node;
    private final MeterRegistry into;

    private LogMetrics(NodeFigures node, MeterRegistry into) {
        this.node = node;
        this.into = into;
    }

    static void register(NodeFigures node, MeterRegistry into) {
        var metrics = new LogMetrics(node, into);
        metrics.cleaner();
        metrics.damage();
        node.logs().directories().forEach(directory -> metrics.directory(directory.directory()));
    }

    private void cleaner() {
        gauge(
                "kafka.log.logcleaner.max.clean.time.secs",
                "Duration of the last log compaction",
                LogFigures::cleanSeconds);
        gauge(
                "kafka.log.logcleaner.max.buffer.utilization.percent",
                "Utilization of the deduplication buffer in the last compaction",
                LogFigures::bufferPercent);
        gauge(
                "kafka.log.logcleaner.cleaner.recopy.percent",
                "Percentage of the bytes read that the last compaction rewrote",
                LogFigures::recopyPercent);
        gauge(
                "kafka.log.logcleanermanager.max.dirty.percent",
                "Highest dirty percentage of all compacted logs",
                LogFigures::maxDirtyPercent);
        gauge(
                "kafka.log.logcleanermanager.time.since.last.run.ms",
                "Milliseconds since the log cleaner last checked the logs",
                LogFigures::sinceSurveyMs);
    }

    private void damage() {
        Gauge.builder("moldau.log.stray.partitions", node, NodeFigures::strayPartitions)
                .description("Stray partition directories, which were renamed instead of deleted")
                .register(into);
        FunctionCounter.builder("moldau.log.damages", node, NodeFigures::damagesFound)
                .description("Log corruptions detected")
                .register(into);
        FunctionCounter.builder("moldau.log.repairs", node, NodeFigures::repairsBegun)
                .description("Repairs that truncated corrupt records to replicate them again")
                .register(into);
        FunctionCounter.builder("moldau.log.scrub.bytes", node, n -> n.logs().scrubbedBytes())
                .description("Segment bytes that the scrubber has read")
                .register(into);
    }

    private void directory(String directory) {
        of(
                directory,
                "kafka.log.logmanager.remaininglogstorecover",
                "dir",
                "Logs that remain to be recovered after an unclean shutdown",
                OfDirectory::logsToRecover);
        of(
                directory,
                "kafka.log.logcleanermanager.uncleanable.partitions.count",
                "logdirectory",
                "Logs that cannot be compacted because of an error",
                OfDirectory::uncleanable);
        of(
                directory,
                "moldau.log.scrub.ended.seconds",
                "directory",
                "End of the last complete scrub, in seconds since the epoch; 0 if there was none",
                figures -> figures.scrubEndedMs() / 1e3);
    }

    private void of(
            String directory,
            String name,
            String tag,
            String what,
            ToDoubleFunction<OfDirectory> value) {
        Gauge.builder(
                        name,
                        node,
                        n ->
                                n.logs().directories().stream()
                                        .filter(figures -> figures.directory().equals(directory))
                                        .mapToDouble(value)
                                        .findFirst()
                                        .orElse(Double.NaN))
                .tag(tag, directory)
                .description(what)
                .register(into);
    }

    private void gauge(String name, String what, ToDoubleFunction<LogFigures> value) {
        Gauge.builder(name, node, n -> value.applyAsDouble(n.logs()))
                .description(what)
                .register(into);
    }
}
