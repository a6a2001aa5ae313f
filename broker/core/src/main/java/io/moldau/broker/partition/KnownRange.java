package io.moldau.broker.partition;

import io.moldau.log.PartitionLog;
import io.moldau.log.directory.LogDirectory;
import io.moldau.metadata.tier.TieredLogs;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Finds the offsets that consumers can read from a partition, without opening or reading its log.
@NullMarked
public final class KnownRange {
    private KnownRange() {}

    /// Returns null if only the disk knows the offsets. Must run on the partition's shard thread.
    public static LogDirectory.@Nullable OffsetRange of(Partition partition) {
        var log = partition.openLog();
        if (log != null) {
            return of(partition, log);
        }
        var directory = partition.directory();
        var logs = directory == null ? null : directory.logs();
        if (logs == null) {
            return null;
        }
        var name = partition.name();
        var stored =
                partition.leadership().replicas().size() > 1 ? null : logs.checkpointedRange(name);
        if (stored != null) {
            return new LogDirectory.OffsetRange(
                    TieredLogs.startOffset(partition.tier().state(), stored.start()), stored.end());
        }
        // Checked last, because another thread may load the log at any time.
        return logs.isLoaded(name)
                ? partition.<LogDirectory.@Nullable OffsetRange>query(
                        loaded -> of(partition, loaded), null)
                : null;
    }

    private static LogDirectory.OffsetRange of(Partition partition, PartitionLog log) {
        return new LogDirectory.OffsetRange(
                partition.tier().startOffset(log), partition.highWatermark());
    }
}
