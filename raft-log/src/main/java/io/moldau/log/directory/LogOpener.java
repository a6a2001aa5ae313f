package io.moldau.log.directory;

import io.moldau.log.LogConfig;
import io.moldau.log.LogContext;
import io.moldau.log.LogLoader;
import io.moldau.log.PartitionLog;
import io.moldau.log.layout.OffsetCheckpoint;
import io.moldau.log.layout.StrayStartFile;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the logs of one log directory with their checkpointed offsets.
record LogOpener(
        LogContext context,
        PartitionDirectories partitionDirectories,
        DirectoryCheckpoints checkpoints,
        LogTrash trash) {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogOpener.class);

    /// Restores the log from the trash or creates it if it has no directory. The caller holds the
    /// partition's lock.
    ///
    /// @param clean whether the log was closed cleanly, so that it needs no recovery
    /// @param expectsLoss see [LogDirectory#expectLostRecords()]
    PartitionLog open(
            TopicPartition partition,
            Uuid topicId,
            LogConfig config,
            boolean clean,
            boolean expectsLoss) {
        boolean restored = trash.restore(partition, topicId);
        var partitionDirectory = partitionDirectories.getOrCreate(partition, topicId);
        adoptStrayStart(partition, partitionDirectory);
        long cleaned = checkpoints.cleanedUpTo(partition).orElse(0);
        var loader =
                new LogLoader(
                        context,
                        config,
                        partitionDirectory,
                        partition,
                        cleaned > 0,
                        files -> partitionDirectories.setAsideAfterGap(partition, topicId, files));
        var loaded =
                loader.open(
                        topicId,
                        clean && !restored,
                        checkpoints.recoveryPoint(partition),
                        checkpoints.logStart(partition));
        long committed = checkpoints.highWatermark(partition);
        if (expectsLoss && loaded.corruption() == null && committed > loaded.logEndOffset()) {
            LOGGER.atWarn()
                    .addKeyValue("partition", partition)
                    .addKeyValue("offset", loaded.logEndOffset())
                    .addKeyValue("highWatermark", committed)
                    .log(
                            "unflushed records from this offset on were lost, as in a power failure; only another replica can restore them");
            committed = loaded.logEndOffset();
        }
        long requiredEndOffset = Math.max(committed, checkpoints.dataLossEndOffset(partition));
        var log = new PartitionLog(context, config, loaded.requireEndOffset(requiredEndOffset));
        log.updateHighWatermark(Math.max(committed, log.logStartOffset()));
        if (log.recoveryLoss().truncated() != null) {
            long flushed = checkpoints.recoveryPoint(partition).orElse(0);
            log.recoveryLoss().recordUpTo(Math.max(requiredEndOffset, flushed));
        }
        if (checkpoints.highWatermark(partition) > log.logEndOffset()) {
            log.recoveryLoss().recordLostHighWatermark(checkpoints.highWatermark(partition));
        }
        log.cleaning().resumeAt(cleaned);
        return log;
    }

    /// Returns the start offset of a former stray to the checkpoint.
    private void adoptStrayStart(TopicPartition partition, Path directory) {
        long startOffset = StrayStartFile.read(context.disk(), directory);
        if (startOffset > 0) {
            long highest = Math.max(startOffset, checkpoints.logStart(partition).orElse(0));
            checkpoints.restore(partition, Map.of(OffsetCheckpoint.LOG_STARTS, highest));
            context.checkpoint().run();
            StrayStartFile.delete(context.disk(), directory);
        }
    }
}
