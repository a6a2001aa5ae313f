package io.moldau.broker.metrics;

import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Metrics of the data directories. They use Kafka's names where those exist, such as
/// `kafka.log:type=LogManager`.
public final class DiskMetrics extends MetricSource {
    private static final double NANOS_PER_SECOND = 1e9;

    private final Supplier<List<DiskStats>> disks;
    private final LongSupplier offlineReplicas;

    public DiskMetrics(Supplier<List<DiskStats>> disks, LongSupplier offlineReplicas) {
        this.disks = disks;
        this.offlineReplicas = offlineReplicas;
    }

    @Override
    protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
        var stats = disks.get();
        sink.gauge(
                "kafka_log_logmanager_offlinelogdirectorycount",
                "Data directories that are offline",
                stats.stream().filter(disk -> !disk.online()).count());
        sink.gauge(
                "kafka_server_replicamanager_offlinereplicacount",
                "Replicas on this node that are offline because their disk or log has failed",
                offlineReplicas.getAsLong());
        var directories = new DirectoryGauges<>(sink, stats, DiskStats::directory);
        directories.add(
                "kafka_log_logmanager_logdirectoryoffline",
                "logdirectory",
                "1 if the data directory is offline",
                disk -> disk.online() ? 0 : 1);
        directories.add(
                "moldau_disk_free_bytes",
                "directory",
                "Free space on the disk",
                DiskStats::freeBytes);
        directories.add(
                "moldau_disk_min_free_bytes",
                "directory",
                "Free space below which produce requests are rejected (disk.min.free.bytes)",
                DiskStats::minFreeBytes);
        directories.add(
                "moldau_disk_full",
                "directory",
                "0 if there is enough free space, 1 if produce requests are rejected, 2 if"
                        + " replication has stopped too",
                disk -> disk.spaceLevel().level());
        collectSyncs(sink, stats);
    }

    private static void collectSyncs(MetricSink sink, List<DiskStats> stats) {
        sink.add(
                new HistogramSnapshot(
                        new MetricMetadata(
                                "moldau_disk_sync_seconds",
                                "Duration of the syncs of records that acknowledgements have waited for"),
                        stats.stream()
                                .map(disk ->
                                        HistogramPoints.of(
                                                disk.syncs(),
                                                Labels.of("directory", disk.directory())))
                                .toList()));
        sink.gauges(
                "moldau_disk_sync_median_seconds",
                "Median duration of the last syncs of records, or of probes while there are none; the controller compares it between nodes",
                MetricRows.of(stats, disk -> List.of("directory", disk.directory())),
                disk ->
                        disk.syncMedian() == null
                                ? Double.NaN
                                : disk.syncMedian().nanos() / NANOS_PER_SECOND);
    }
}
