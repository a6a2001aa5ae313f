package io.moldau.log;

import io.moldau.log.segment.LogDamage;
import java.nio.file.Path;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The state loaded from a partition directory, after any recovery.
///
/// @param clean whether all files and directory entries were already durable
/// @param damage the loss of flushed or committed records; null if there is none
/// @param illegible flushed records that are unreadable but still in the log; null if recovery
///     found none
record OpenedLog(
        TopicPartition partition,
        Uuid topicId,
        Path folder,
        LogSegments segments,
        EpochCache epochs,
        ProducerStore producers,
        long logStartOffset,
        long logEndOffset,
        long recoveryPoint,
        @Nullable LogDamage damage,
        @Nullable LogDamage illegible,
        boolean clean) {
    /// Returns this state, marked as corrupt if the log ends before `committed`. A process kill
    /// does not lose records, so missing ones indicate corruption.
    OpenedLog having(long committed) {
        if (damage != null || logEndOffset >= committed) {
            return this;
        }
        var missing =
                new LogDamage(
                        segments.isEmpty() ? folder : segments.last().file().path(),
                        segments.isEmpty() ? 0 : segments.last().sizeBytes(),
                        logEndOffset,
                        -1,
                        "committed records below offset %s are missing".formatted(committed));
        return new OpenedLog(
                partition,
                topicId,
                folder,
                segments,
                epochs,
                producers,
                logStartOffset,
                logEndOffset,
                recoveryPoint,
                missing,
                illegible,
                clean);
    }
}
