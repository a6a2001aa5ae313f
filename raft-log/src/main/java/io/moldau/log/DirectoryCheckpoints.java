package io.moldau.log;

import io.moldau.env.Disk;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The offset checkpoint files of one log directory, in Kafka's format. Any thread may read the
/// loaded offsets; only one thread at a time may write the files.
final class DirectoryCheckpoints {
    private final One recoveryPoints;
    private final One logStarts;
    private final One highWatermarks;
    private final One cleaned;
    private final One lacked;

    DirectoryCheckpoints(Disk disk, Path root) {
        recoveryPoints =
                new One(
                        disk,
                        root.resolve(OffsetCheckpoint.RECOVERY_POINTS),
                        PartitionLog::recoveryPoint);
        logStarts =
                new One(
                        disk,
                        root.resolve(OffsetCheckpoint.LOG_STARTS),
                        PartitionLog::logStartOffset);
        highWatermarks =
                new One(
                        disk,
                        root.resolve(OffsetCheckpoint.HIGH_WATERMARKS),
                        PartitionLog::highWatermark);
        cleaned =
                new One(
                        disk,
                        root.resolve(OffsetCheckpoint.CLEANED),
                        log -> log.cleaning().cleanedUpTo());
        lacked = new One(disk, root.resolve(OffsetCheckpoint.LACKED), PartitionLog::lackedUpTo);
    }

    /// One checkpoint file, with the offsets loaded from it and those last written to it.
    private static final class One {
        private final Disk disk;
        private final Path file;
        private final ToLongFunction<PartitionLog> offsetOf;

        /// The offsets of logs that are not open. Entries for open logs are stale.
        private final Map<TopicPartition, Long> found;

        private @Nullable Map<TopicPartition, Long> written;

        One(Disk disk, Path file, ToLongFunction<PartitionLog> offsetOf) {
            this.disk = disk;
            this.file = file;
            this.offsetOf = offsetOf;
            this.found = new ConcurrentHashMap<>(OffsetCheckpoint.read(disk, file));
        }

        OptionalLong of(TopicPartition partition) {
            var offset = found.get(partition);
            return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
        }

        void keep(PartitionLog log) {
            found.put(log.partition(), offsetOf.applyAsLong(log));
        }

        boolean forget(TopicPartition partition) {
            return found.remove(partition) != null;
        }

        Map<TopicPartition, Long> now(Collection<PartitionLog> open) {
            var offsets = new HashMap<>(found);
            open.forEach(log -> offsets.put(log.partition(), offsetOf.applyAsLong(log)));
            return offsets;
        }

        /// Like [#now], but omits logs whose offset is 0.
        Map<TopicPartition, Long> aboveZero(Collection<PartitionLog> open) {
            var offsets = now(open);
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
        return recoveryPoints.of(partition);
    }

    OptionalLong logStart(TopicPartition partition) {
        return logStarts.of(partition);
    }

    long highWatermark(TopicPartition partition) {
        return highWatermarks.of(partition).orElse(0);
    }

    /// Returns the offset up to which the log is compacted; empty or 0 if it was never compacted.
    OptionalLong cleanedUpTo(TopicPartition partition) {
        return cleaned.of(partition);
    }

    /// Returns the end offset of flushed records whose loss has not been reported to the cluster,
    /// or 0 if there are none.
    long lackedUpTo(TopicPartition partition) {
        return lacked.of(partition).orElse(0);
    }

    /// Lowers the stored recovery point if the log has lost flushed records. Returns true if the
    /// checkpoint must be rewritten.
    boolean lowerRecoveryPoint(PartitionLog log) {
        boolean lower = log.recoveryPoint() < recoveryPoint(log.partition()).orElse(0);
        if (lower) {
            recoveryPoints.keep(log);
        }
        return lower;
    }

    /// Retains the offsets of a log that is being released and will be reopened.
    void keep(PartitionLog log) {
        recoveryPoints.keep(log);
        logStarts.keep(log);
        highWatermarks.keep(log);
        cleaned.keep(log);
        lacked.keep(log);
    }

    /// Removes the offsets of a deleted log. Returns true if a recovery point, log start offset or
    /// high watermark was stored for it.
    boolean forget(TopicPartition partition) {
        boolean known = recoveryPoints.forget(partition);
        known |= logStarts.forget(partition);
        known |= highWatermarks.forget(partition);
        cleaned.forget(partition);
        lacked.forget(partition);
        return known;
    }

    /// Writes all checkpoint files.
    ///
    /// @param durable whether to fsync the high watermarks as well, which is required after logs
    ///     were deleted
    void write(Collection<PartitionLog> open, boolean durable) {
        writeIfAny(lacked, open); // First: lowered recovery points hide the loss.
        recoveryPoints.write(recoveryPoints.now(open), true);
        writeLogStarts(open);
        if (durable) {
            highWatermarks.written = null;
        }
        writeHighWatermarks(open, durable);
        writeCleaned(open);
    }

    void writeLogStarts(Collection<PartitionLog> open) {
        var logs = List.copyOf(open);
        var offsets = logStarts.aboveZero(logs);
        logStarts.write(offsets, true);
        logs.forEach(log -> log.onStartStored(offsets.getOrDefault(log.partition(), 0L)));
    }

    void writeHighWatermarks(Collection<PartitionLog> open, boolean durable) {
        highWatermarks.write(highWatermarks.aboveZero(open), durable);
    }

    void writeCleaned(Collection<PartitionLog> open) {
        writeIfAny(cleaned, open);
    }

    /// Writes a checkpoint file only if it has or had entries. Most directories never need it.
    private static void writeIfAny(One checkpoint, Collection<PartitionLog> open) {
        var offsets = checkpoint.aboveZero(open);
        if (checkpoint.written != null || !checkpoint.found.isEmpty() || !offsets.isEmpty()) {
            checkpoint.write(offsets, true);
        }
    }
}
