package io.moldau.broker.jmx;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.storage.LogManager;
import org.apache.kafka.common.utils.internals.Sanitizer;

/// The data directories, log flushes and the log cleaner.
final class StorageBeans {
    private static final String MANAGER = "kafka.log:type=LogManager,name=";
    private static final String CLEANER = "kafka.log:type=LogCleaner,name=";
    private static final String CLEANER_MANAGER = "kafka.log:type=LogCleanerManager,name=";

    private StorageBeans() {}

    static void define(MetricScope scope, MonitoredNode node) {
        var logs = node.replicas().logManager();
        var directories = node.directories();
        scope.timer("kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs", logs::flushTimes);
        scope.gauge(
                MANAGER + "OfflineLogDirectoryCount",
                () -> (int) directories.stream().filter(dir -> !dir.isOnline()).count());
        scope.gauge(
                MANAGER + "CordonedLogDirectoryCount",
                () -> (int) directories.stream().filter(DataDir::isCordoned).count());
        logs.directories().forEach(directory -> directory(scope, logs, directory));

        var cleaner = logs.cleanerStats();
        scope.gauge(CLEANER + "cleaner-recopy-percent", () -> (int) cleaner.lastRecopyPercent());
        scope.gauge(
                CLEANER + "max-buffer-utilization-percent",
                () -> (int) cleaner.lastBufferPercent());
        scope.gauge(CLEANER + "max-clean-time-secs", () -> (int) cleaner.lastSeconds());
        scope.gauge(CLEANER_MANAGER + "max-dirty-percent", () -> (int) cleaner.maxDirtyPercent());
        scope.gauge(
                CLEANER_MANAGER + "time-since-last-run-ms",
                () -> cleaner.sinceLastScanMs(node.clock().monotonicNanos()));
    }

    private static void directory(MetricScope scope, LogManager logs, DataDir directory) {
        var path = Sanitizer.jmxSanitize(directory.root().toAbsolutePath().toString());
        scope.flag(
                MANAGER + "LogDirectoryOffline,logDirectory=" + path, () -> !directory.isOnline());
        scope.flag(MANAGER + "LogDirectoryCordoned,logDirectory=" + path, directory::isCordoned);
        scope.gauge(
                MANAGER + "remainingLogsToRecover,dir=" + path,
                () -> logs.recovery().remainingLogs(directory));
        scope.gauge(
                CLEANER_MANAGER + "uncleanable-partitions-count,logDirectory=" + path,
                () ->
                        (int)
                                logs.cleanerStats().uncleanable().stream()
                                        .map(logs::directoryOf)
                                        .filter(directory::equals)
                                        .count());
    }
}
