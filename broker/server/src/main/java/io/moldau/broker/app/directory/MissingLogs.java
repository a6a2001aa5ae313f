package io.moldau.broker.app.directory;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.log.directory.FutureLog;
import io.moldau.log.directory.LogName;
import io.moldau.log.directory.LogTrash;
import io.moldau.metadata.ClusterImage;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Finds replicas whose partition directory has disappeared while the node was stopped.
final class MissingLogs {
    private MissingLogs() {}

    /// Returns a partition of which the node no longer has the log that an earlier process had.
    /// While a directory is offline, a missing log is assumed to be there, and is not created.
    static Optional<TopicPartition> findAny(
            List<DataDir> directories, AssignedReplicas assigned, ClusterImage image, int nodeId) {
        for (var topic : image.topicsOn(nodeId)) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                var name = new TopicPartition(topic.name(), i);
                if (topic.partitions().get(i).replicas().contains(nodeId)
                        && assigned.contains(topic.id(), i)
                        && !mayExist(new LogName(name, topic.id()), directories)) {
                    return Optional.of(name);
                }
            }
        }
        return Optional.empty();
    }

    /// Returns true if a replica has no directory, although a checkpoint shows that it had records.
    static boolean isAnyWrittenLogMissing(
            List<DataDir> directories, ClusterImage image, int nodeId) {
        for (var topic : image.topicsOn(nodeId)) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                var name = new TopicPartition(topic.name(), i);
                if (topic.partitions().get(i).replicas().contains(nodeId)
                        && directories.stream().anyMatch(dir -> hadRecords(dir, name))
                        && !mayExist(new LogName(name, topic.id()), directories)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean hadRecords(DataDir directory, TopicPartition name) {
        var logs = directory.logs();
        return logs != null && logs.hasCheckpointedRecords(name);
    }

    static boolean mayExist(LogName log, List<DataDir> directories) {
        return directories.stream().anyMatch(dir -> mayHave(dir, log.partition(), log.topicId()))
                || directories.stream().anyMatch(dir -> hasCompleteCopy(dir, log));
    }

    /// A move that was interrupted between its two renames is finished later during the start.
    private static boolean hasCompleteCopy(DataDir directory, LogName log) {
        return FutureLog.load(directory.logs()).stream()
                .anyMatch(copy -> copy.isComplete() && copy.name().equals(log));
    }

    private static boolean mayHave(DataDir directory, TopicPartition name, Uuid topicId) {
        var logs = directory.logs();
        return logs == null
                || Files.isDirectory(logs.pathOf(name))
                || logs.trash().entries().contains(new LogTrash.Entry(topicId, name.partition()));
    }
}
