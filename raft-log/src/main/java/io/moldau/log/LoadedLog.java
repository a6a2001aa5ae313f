package io.moldau.log;

import io.moldau.log.segment.LogCorruption;
import java.nio.file.Path;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The state loaded from a partition directory, after any recovery.
///
/// @param clean whether all files and directory entries were already durable
/// @param corruption the loss of flushed or committed records; null if there is none
/// @param unreadable flushed records that are unreadable but still in the log; null if recovery
///   found none
public record LoadedLog(
        TopicPartition partition,
        Uuid topicId,
        Path directory,
        LogSegments segments,
        EpochCache epochs,
        ProducerStore producers,
        long logStartOffset,
        long logEndOffset,
        long recoveryPoint,
        @Nullable LogCorruption corruption,
        @Nullable LogCorruption unreadable,
        boolean clean) {
    /// Returns this state, marked as corrupt if the log ends before `committed`. A process kill
    /// does not lose records, so missing ones indicate corruption.
    public LoadedLog requireEndOffset(long committed) {
        if (corruption != null || logEndOffset >= committed) {
            return this;
        }
        var reason = "committed records below offset %s are missing".formatted(committed);
        return new LoadedLog(
                partition,
                topicId,
                directory,
                segments,
                epochs,
                producers,
                logStartOffset,
                logEndOffset,
                recoveryPoint,
                segments.missingTail(logEndOffset, reason),
                unreadable,
                clean);
    }
}
