package io.moldau.log.directory;

import io.moldau.env.Disk;
import io.moldau.log.PartitionLog;
import io.moldau.log.layout.OffsetCheckpoint;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The offset checkpoint files of one log directory, in Kafka's format. Any thread may read the
/// loaded offsets; only one thread at a time may write the files.
final class DirectoryCheckpoints {
    private final Checkpoint recoveryPoints;
    private final Checkpoint logStarts;
    private final Checkpoint highWatermarks;
    private final Checkpoint cleaned;
    private final Checkpoint dataLosses;

    /// False until the first [#write], and after one that has failed.
    private boolean isWritten;

    /// The checkpointed offsets of a log that is moved into this directory.
    record Offsets(long start, long end, long highWatermark, long cleanedUpTo) {}

    DirectoryCheckpoints(Disk disk, Path root) {
        recoveryPoints =
                new Checkpoint(
                        disk,
                        root.resolve(OffsetCheckpoint.RECOVERY_POINTS),
                        PartitionLog::recoveryPoint);
        logStarts =
                new Checkpoint(
                        disk,
                        root.resolve(OffsetCheckpoint.LOG_STARTS),
                        PartitionLog::logStartOffset);
        highWatermarks =
                new Checkpoint(
                        disk,
                        root.resolve(OffsetCheckpoint.HIGH_WATERMARKS),
                        PartitionLog::highWatermark);
        cleaned =
                new Checkpoint(
                        disk,
                        root.resolve(OffsetCheckpoint.CLEANED),
                        log -> log.cleaning().cleanedUpTo());
        dataLosses =
                new Checkpoint(
                        disk,
                        root.resolve(OffsetCheckpoint.DATA_LOSSES),
                        log -> log.recoveryLoss().endOffset());
    }

    /// One checkpoint file, with the offsets loaded from it and those last written to it.
    private static final class Checkpoint {
        private final Disk disk;
        private final Path file;
        private final ToLongFunction<PartitionLog> offsetOf;

        /// The offsets of logs that are not open. Entries for open logs are stale.
        private final Map<TopicPartition, Long> loaded;

        /// Whether the file had no entries at startup. Otherwise it must be written even after the
        /// last entry was removed.
        private final boolean wasEmpty;

        private @Nullable Map<TopicPartition, Long> written;

        Checkpoint(Disk disk, Path file, ToLongFunction<PartitionLog> offsetOf) {
            this.disk = disk;
            this.file = file;
            this.offsetOf = offsetOf;
            this.loaded = new ConcurrentHashMap<>(OffsetCheckpoint.read(disk, file));
            this.wasEmpty = loaded.isEmpty();
        }

        String name() {
            return file.getFileName().toString();
        }

        OptionalLong get(TopicPartition partition) {
            var offset = loaded.get(partition);
            return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
        }

        long writtenOr(TopicPartition partition, long fallback) {
            return written == null ? fallback : written.getOrDefault(partition, fallback);
        }

        void retain(PartitionLog log) {
            loaded.put(log.partition(), offsetOf.applyAsLong(log));
        }

        boolean isAbove(PartitionLog log) {
            return get(log.partition()).orElse(0) > offsetOf.applyAsLong(log);
        }

        boolean remove(TopicPartition partition) {
            return loaded.remove(partition) != null;
        }

        Map<TopicPartition, Long> currentOffsets(Collection<PartitionLog> open) {
            var offsets = new HashMap<>(loaded);
            open.forEach(log -> offsets.put(log.partition(), offsetOf.applyAsLong(log)));
            return offsets;
        }

        /// Like [#currentOffsets], but omits logs whose offset is 0.
        Map<TopicPartition, Long> aboveZero(Collection<PartitionLog> open) {
            var offsets = currentOffsets(open);
            offsets.values().removeIf(offset -> offset == 0);
            return offsets;
        }

        void write(Map<TopicPartition, Long> offsets, boolean durable) {
            if (!offsets.equals(written)) {
                OffsetCheckpoint.write(disk, file, offsets, durable);
                written = offsets;
            }
        }
    }

    /// Returns the offset below which all records were flushed, or empty if it is unknown.
    OptionalLong recoveryPoint(TopicPartition partition) {
        return recoveryPoints.get(partition);
    }

    OptionalLong logStart(TopicPartition partition) {
        return logStarts.get(partition);
    }

    long highWatermark(TopicPartition partition) {
        return highWatermarks.get(partition).orElse(0);
    }

    /// Returns the offset up to which the log is compacted; empty or 0 if it was never compacted.
    OptionalLong cleanedUpTo(TopicPartition partition) {
        return cleaned.get(partition);
    }

    /// Returns the end offset of flushed records whose loss has not been reported to the cluster,
    /// or 0 if there are none.
    long dataLossEndOffset(TopicPartition partition) {
        return dataLosses.get(partition).orElse(0);
    }

    /// Lowers the stored recovery point and compaction progress if the log has lost records below
    /// them.
    ///
    /// @param write writes the offsets of the open logs; if it fails, the next call repeats it
    void lowerAfterLoss(PartitionLog log, Runnable write) {
        if (recoveryPoints.isAbove(log) || cleaned.isAbove(log)) {
            write.run();
            recoveryPoints.retain(log);
            cleaned.retain(log);
        }
    }

    /// Retains the offsets of a log that is being released and will be reopened.
    void retain(PartitionLog log) {
        all().forEach(checkpoint -> checkpoint.retain(log));
    }

    /// Sets the offsets of a log that is moved into this directory.
    void put(TopicPartition partition, Offsets offsets) {
        recoveryPoints.loaded.put(partition, offsets.end());
        logStarts.loaded.put(partition, offsets.start());
        highWatermarks.loaded.put(partition, offsets.highWatermark());
        cleaned.loaded.put(partition, offsets.cleanedUpTo());
    }

    /// Sets the [#dataLossEndOffset] of a log that is moved into this directory.
    void putDataLoss(TopicPartition partition, long endOffset) {
        if (endOffset > 0) {
            dataLosses.loaded.put(partition, endOffset);
        } else {
            dataLosses.remove(partition);
        }
    }

    private List<Checkpoint> all() {
        return List.of(recoveryPoints, logStarts, highWatermarks, cleaned, dataLosses);
    }

    /// Returns the offsets of a log that is not open, by the name of their checkpoint file.
    Map<String, Long> offsetsOf(TopicPartition partition) {
        var offsets = new TreeMap<String, Long>();
        for (var checkpoint : all()) {
            checkpoint.get(partition).ifPresent(offset -> offsets.put(checkpoint.name(), offset));
        }
        return offsets;
    }

    /// Like [#offsetsOf(TopicPartition)], for a log that this directory has not opened.
    Map<String, Long> offsetsOf(PartitionLog log) {
        var offsets = new TreeMap<String, Long>();
        for (var checkpoint : all()) {
            long offset = checkpoint.offsetOf.applyAsLong(log);
            if (offset > 0) {
                offsets.put(checkpoint.name(), offset);
            }
        }
        return offsets;
    }

    /// Sets the offsets of a log that is not open to a result of [#offsetsOf].
    void restore(TopicPartition partition, Map<String, Long> offsets) {
        for (var checkpoint : all()) {
            var offset = offsets.get(checkpoint.name());
            if (offset != null) {
                checkpoint.loaded.put(partition, offset);
            }
        }
    }

    /// Removes the offsets of a deleted log. Returns true if any was stored.
    boolean remove(TopicPartition partition) {
        boolean removed = recoveryPoints.remove(partition);
        removed |= logStarts.remove(partition);
        removed |= highWatermarks.remove(partition);
        removed |= cleaned.remove(partition);
        removed |= dataLosses.remove(partition);
        return removed;
    }

    /// Writes all checkpoint files.
    ///
    /// @param durable whether to fsync the high watermarks as well, which is required after logs
    ///   were deleted
    void write(Collection<PartitionLog> open, boolean durable) {
        isWritten = false;
        writeIfAny(dataLosses, open); // First: lowered recovery points hide the loss.
        recoveryPoints.write(recoveryPoints.currentOffsets(open), true);
        writeLogStarts(open);
        if (durable) {
            highWatermarks.written = null;
        }
        writeHighWatermarks(open, durable);
        // Last: recovery accepts any gap in a compacted log that has no recovery point.
        writeIfAny(cleaned, open);
        isWritten = true;
    }

    /// Returns false if the files are known to have a recovery point for the partition, and no end
    /// of its flushed, committed or compacted records above `offset`.
    boolean mayBeAbove(TopicPartition partition, long offset) {
        return !isWritten
                || recoveryPoints.writtenOr(partition, Long.MAX_VALUE) > offset
                || highWatermarks.writtenOr(partition, 0) > offset
                || cleaned.writtenOr(partition, 0) > offset;
    }

    void writeLogStarts(Collection<PartitionLog> open) {
        var logs = List.copyOf(open);
        var offsets = logStarts.aboveZero(logs);
        logs.stream()
                .filter(log -> offsets.containsKey(log.partition()))
                .forEach(PartitionLog::syncTopicId);
        logStarts.write(offsets, true);
        logs.forEach(log -> log.onStartStored(offsets.getOrDefault(log.partition(), 0L)));
    }

    void writeHighWatermarks(Collection<PartitionLog> open, boolean durable) {
        highWatermarks.write(highWatermarks.aboveZero(open), durable);
    }

    /// Writes a checkpoint file only if it has or had entries. Most directories never need it.
    private static void writeIfAny(Checkpoint checkpoint, Collection<PartitionLog> open) {
        var offsets = checkpoint.aboveZero(open);
        if (checkpoint.written != null || !checkpoint.wasEmpty || !offsets.isEmpty()) {
            checkpoint.write(offsets, true);
        }
    }
}
