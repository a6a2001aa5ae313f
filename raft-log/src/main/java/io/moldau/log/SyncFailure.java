package io.moldau.log;

import io.moldau.env.Disk;
import io.moldau.log.layout.PartitionMetadata;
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
public final class SyncFailure {
    static final String FILE = PartitionMetadata.SYNC_FAILURE_FILE;

    private static final Logger LOGGER = LoggerFactory.getLogger(SyncFailure.class);

    private SyncFailure() {}

    /// Marks the directory without using disk space, because the disk may also be full: renames
    /// `partition.metadata` to the marker file, where [PartitionMetadata#read] still finds the
    /// topic id. May be retried until it succeeds.
    public static void mark(Disk disk, Path directory) {
        try {
            if (!disk.exists(directory.resolve(FILE))) {
                disk.rename(directory.resolve(PartitionMetadata.FILE), directory.resolve(FILE));
            }
        } catch (UncheckedIOException e) { // The next start will trust the page cache.
            LOGGER.atWarn()
                    .addKeyValue("directory", directory)
                    .setCause(e)
                    .log("failed to mark partition directory after an fsync failure");
        }
    }

    /// Returns the error for reopening a log after an fsync failure. The operating system may still
    /// serve data from the page cache that it will never write, and recovery would treat that data
    /// as durable.
    public static UncheckedIOException rejectReopen(
            Disk disk, Path directory, UncheckedIOException failure) {
        mark(disk, directory); // The first attempt may have failed.
        return new UncheckedIOException(
                "the log of %s failed to fsync and stays closed until the node restarts"
                        .formatted(directory.getFileName()),
                failure.getCause());
    }

    /// Rewrites and fsyncs all data that may not be on disk.
    ///
    /// @param recoveryPoint the recovery point; offsets below it were already durable
    static void rewriteUnflushed(
            Disk disk,
            Path directory,
            Uuid topicId,
            LogSegments segments,
            long recoveryPoint,
            EpochCache epochs) {
        LOGGER.atWarn()
                .addKeyValue("directory", directory)
                .log("rewriting data after an earlier fsync failure");
        for (int i = 0; i < segments.count(); i++) {
            if (i + 1 == segments.count() || segments.get(i + 1).baseOffset() > recoveryPoint) {
                segments.get(i).rewrite();
                segments.get(i).file().force();
            }
        }
        epochs.rewrite();
        PartitionMetadata.write(disk, directory, topicId, true);
        disk.delete(directory.resolve(FILE));
    }
}
