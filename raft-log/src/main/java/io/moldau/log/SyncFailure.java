package io.moldau.log;

import io.moldau.env.Disk;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles fsync failures.
///
/// After a failed fsync, the operating system may mark the pages as clean but still serve them from
/// the page cache, even to the next process. A later fsync of the file then succeeds without
/// writing them. The partition directory is therefore marked, and the next load of the log rewrites
/// all unflushed data.
///
/// See "Can applications recover from fsync failures?", USENIX ATC 2020.
final class SyncFailure {
    static final String FILE = "sync-failed";

    private static final Logger LOGGER = LoggerFactory.getLogger(SyncFailure.class);

    private SyncFailure() {}

    /// Marks the directory without using disk space, because the disk may also be full: renames
    /// `partition.metadata` to the marker file, where [PartitionMetadata#read] still finds the
    /// topic id. May be retried until it succeeds.
    static void mark(Disk disk, Path folder) {
        try {
            if (!disk.exists(folder.resolve(FILE))) {
                disk.rename(folder.resolve(PartitionMetadata.FILE), folder.resolve(FILE));
            }
        } catch (UncheckedIOException e) { // The next start will trust the page cache.
            LOGGER.atWarn().addKeyValue("folder", folder).setCause(e).log("failed to mark partition directory after an fsync failure");
        }
    }

    /// Rewrites and fsyncs all data that may not be on disk.
    ///
    /// @param flushed the recovery point; offsets below it were already durable
    static void makeUpFor(
            Disk disk,
            Path folder,
            Uuid topicId,
            LogSegments segments,
            long flushed,
            EpochCache epochs) {
        LOGGER.atWarn()
                .addKeyValue("folder", folder)
                .log("rewriting data after an earlier fsync failure");
        for (int i = 0; i < segments.count(); i++) {
            if (i + 1 == segments.count() || segments.get(i + 1).baseOffset() > flushed) {
                segments.get(i).rewrite();
                segments.get(i).file().force();
            }
        }
        epochs.rewrite();
        PartitionMetadata.write(disk, folder, topicId, true);
        disk.delete(folder.resolve(FILE));
    }
}
