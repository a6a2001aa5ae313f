package io.moldau.log.directory;

import io.moldau.env.Disk;
import io.moldau.log.layout.OffsetCheckpoint;
import io.moldau.log.layout.PartitionMetadata;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Writes the files that describe the logs of a directory whose segments were put there by an
/// import. The directory must not be open. All writes are durable.
public final class LogDirectoryWriter {
    private LogDirectoryWriter() {}

    /// The checkpointed offsets of one log.
    ///
    /// @param recoveryPoint empty to recover the whole log
    /// @param cleanedUpTo the offset below which the log is compacted; above 0 if it may have gaps
    public record Checkpoints(
            OptionalLong recoveryPoint, long logStart, long highWatermark, long cleanedUpTo) {}

    public static void writeTopicId(Disk disk, Path partitionDirectory, Uuid topicId) {
        PartitionMetadata.write(disk, partitionDirectory, topicId, true);
    }

    /// @param clean whether the logs may be opened without recovery
    public static void writeCheckpoints(
            Disk disk, Path root, Map<TopicPartition, Checkpoints> logs, boolean clean) {
        Map<String, Function<Checkpoints, OptionalLong>> files =
                Map.of(
                        OffsetCheckpoint.RECOVERY_POINTS, Checkpoints::recoveryPoint,
                        OffsetCheckpoint.LOG_STARTS, log -> OptionalLong.of(log.logStart()),
                        OffsetCheckpoint.HIGH_WATERMARKS,
                                log -> OptionalLong.of(log.highWatermark()),
                        OffsetCheckpoint.CLEANED, log -> OptionalLong.of(log.cleanedUpTo()));
        files.forEach((name, offsetOf) -> {
            var offsets = new HashMap<TopicPartition, Long>();
            logs.forEach((partition, log) ->
                    offsetOf.apply(log).ifPresent(offset -> offsets.put(partition, offset)));
            OffsetCheckpoint.write(disk, root.resolve(name), offsets, true);
        });
        if (clean) {
            CleanShutdown.writeMarker(disk, root);
        }
    }
}
