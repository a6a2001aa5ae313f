package io.moldau.broker.backup.restore;

import io.moldau.broker.backup.format.BackupException;
import io.moldau.broker.backup.work.BackupContext;
import io.moldau.broker.backup.work.NodeProgress;
import io.moldau.broker.disk.DataDir;
import io.moldau.env.FailureCauses;
import io.moldau.log.directory.LogTrash;
import io.moldau.log.directory.StagedLog;
import io.moldau.metadata.ForeignEpochs;
import io.moldau.proto.backup.Restore;
import io.moldau.proto.backup.RestoredTopic;
import java.io.IOException;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// One replica of a restore on its way to a data directory. Blocks. One thread at a time may use
/// it.
final class StagedReplica {
    private final Restore restore;
    private final RestoredTopic topic;
    private final LogTrash.Entry entry;
    private final LogRestore download;
    private final DataDir directory;
    private final BackupContext context;
    private @Nullable StagedLog staged;
    private long doneBytes;

    StagedReplica(
            Restore restore,
            RestoredTopic topic,
            int partition,
            LogRestore download,
            DataDir directory,
            BackupContext context) {
        this.restore = restore;
        this.topic = topic;
        this.entry = new LogTrash.Entry(Uuid.fromString(topic.getTopicId()), partition);
        this.download = download;
        this.directory = directory;
        this.context = context;
    }

    /// Returns true when the replica is complete and durable.
    boolean step(NodeProgress progress) throws IOException {
        var name = new TopicPartition(topic.getName(), entry.partition());
        if (!directory.problem().isEmpty()) {
            throw new BackupException(
                    "%s cannot be stored. %s".formatted(name, directory.problem()));
        }
        try {
            if (staged == null) {
                context.replicas()
                        .logManager()
                        .trash()
                        .onStaging(entry.topicId(), entry.partition(), directory);
                staged =
                        new StagedLog(
                                Objects.requireNonNull(directory.logs()),
                                name,
                                entry.topicId(),
                                context.logConfigs().apply(topic.getConfigsMap()));
                int partitionEpoch = topic.getPartitions(entry.partition()).getPartitionEpoch();
                staged.log()
                        .setForeignEpochEnd(
                                ForeignEpochs.end(topic.getLeaderEpoch(), partitionEpoch));
            }
            int bytes = download.step(staged.log());
            if (bytes >= 0) {
                directory.onWritten(bytes);
                doneBytes += bytes;
                progress.add(bytes, bytes);
                return false;
            }
            download.finish(staged.log());
            staged.complete(restore.getId(), restore.getWholeCluster());
            progress.add(download.sizeBytes() - doneBytes, 0);
            return true;
        } catch (RuntimeException e) {
            throw new BackupException(
                    "%s cannot be stored in %s: %s."
                            .formatted(name, directory, FailureCauses.describe(e)));
        }
    }

    void discard() {
        if (staged != null) {
            staged.discard();
        }
    }
}
