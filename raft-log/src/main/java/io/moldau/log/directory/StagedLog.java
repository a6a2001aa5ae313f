package io.moldau.log.directory;

import io.moldau.log.LogConfig;
import io.moldau.log.LogContext;
import io.moldau.log.LogFiles;
import io.moldau.log.LogLoader;
import io.moldau.log.OffsetChanges;
import io.moldau.log.PartitionLog;
import io.moldau.log.layout.PartitionDirectoryName;
import io.moldau.log.layout.PartitionMetadata;
import io.moldau.log.producer.ProducerMemory;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// A log that is written before its topic exists. When it is complete it enters the [LogTrash],
/// from which the directory opens it. Until then its directory is marked as deleted, so a crash
/// leaves nothing behind. Blocks. One thread at a time may use it.
public final class StagedLog {
    private final LogDirectory owner;
    private final PartitionLog log;

    /// @throws java.io.UncheckedIOException on a disk error, as do all other methods
    public StagedLog(LogDirectory owner, TopicPartition partition, Uuid topicId, LogConfig config) {
        this.owner = owner;
        var shared = owner.context;
        var context =
                new LogContext(
                        shared.disk(),
                        shared.files(),
                        shared.fileDeleter(),
                        shared.journal(),
                        shared.clock(),
                        () -> {},
                        (_, _) -> {},
                        () -> {},
                        Runnable::run,
                        Runnable::run,
                        new AtomicLong(),
                        shared.pageCacheInput(),
                        new OffsetChanges(),
                        _ -> {},
                        ProducerMemory::unlimited);
        var directory =
                owner.root()
                        .resolve(
                                PartitionDirectoryName.withSuffix(
                                        partition,
                                        Uuid.randomUuid(),
                                        PartitionDirectoryName.DELETED));
        context.disk().createDirectories(directory);
        PartitionMetadata.write(context.disk(), directory, topicId, true);
        var loader = new LogLoader(context, config, directory, partition, false, _ -> {});
        this.log =
                new PartitionLog(
                        context,
                        config,
                        loader.open(topicId, true, OptionalLong.empty(), OptionalLong.empty()));
    }

    public PartitionLog log() {
        return log;
    }

    /// Makes the log durable, with all records committed.
    ///
    /// @param keepsProducers false if the batches are [foreign][PartitionLog#setForeignEpochEnd].
    ///   The log cannot tell that of producers whose batches are all below its start
    public void complete(long restoreId, boolean keepsProducers) {
        if (!keepsProducers) {
            new LogFiles(log).forgetProducers();
        }
        log.updateHighWatermark(log.logEndOffset());
        log.close();
        owner.context.disk().syncDirectory(log.directory());
        owner.trash()
                .addStaged(
                        new LogTrash.Entry(log.topicId(), log.partition().partition()),
                        log.directory(),
                        owner.checkpoints.offsetsOf(log),
                        restoreId);
    }

    /// Deletes an incomplete log in the background.
    public void discard() {
        owner.context.fileDeleter().add(log.directory(), 0, log.release());
    }
}
