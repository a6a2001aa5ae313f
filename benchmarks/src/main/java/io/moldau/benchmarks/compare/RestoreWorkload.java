package io.moldau.benchmarks.compare;

import static io.moldau.benchmarks.compare.RecordWorkloads.PARTITIONS;

import io.moldau.broker.objectstore.StoreConfig;
import java.nio.file.Path;
import org.apache.kafka.common.utils.Utils;

/// Downloads the objects of a backup to files, and then restores it to one node.
record RestoreWorkload(
        Cluster cluster,
        Options options,
        Bucket bucket,
        BackupWorkloads.Contents contents,
        Path downloads) {
    /// The number of partitions that a node downloads at a time.
    private static final int CONCURRENCY = 4;

    boolean run(Measurement metrics) throws Exception {
        double megabytes = Bucket.sizeBytes(contents.objects()) / 1e6;
        metrics.put("objects_mb", megabytes);
        double downloadSeconds = download();
        metrics.put("download_mb_per_s", megabytes / downloadSeconds);
        double restoreSeconds = restore();
        metrics.put("restore_s", restoreSeconds);
        metrics.put("restore_mb_per_s", megabytes / restoreSeconds);
        metrics.put("restore_to_download_rate", downloadSeconds / restoreSeconds);
        return true;
    }

    private double download() throws Exception {
        cluster.syncFiles();
        long startNs = System.nanoTime();
        try {
            bucket.download(contents.objects(), CONCURRENCY, downloads);
            return Measurement.secondsSince(startNs);
        } finally {
            Utils.delete(downloads.toFile());
        }
    }

    /// Returns the time from the start of the process until a client sees the topic in sync.
    private double restore() throws Exception {
        cluster.syncFiles();
        long startNs = System.nanoTime();
        cluster.restore(
                "--from",
                options.brokerSettings.get(StoreConfig.URL),
                "--key-file",
                options.brokerSettings.get("backup.key.file"));
        try (var clients = new Clients(cluster.bootstrapServers(), options)) {
            clients.awaitInSync(contents.topic());
            double seconds = Measurement.secondsSince(startNs);
            clients.expectRecords(contents.topic(), PARTITIONS, contents.records());
            return seconds;
        } finally {
            cluster.killAll();
            cluster.deleteData(1);
        }
    }
}
