package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.layout.PartitionDirectoryName;
import io.moldau.log.layout.StrayLog;
import io.moldau.metadata.ClusterImage;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts back the logs that earlier releases set aside on a file system that ignores case, where
/// opening `Orders-0` turned the directory of `orders-0` into a stray. Such a stray has the name of
/// one topic and the id of the other.
///
/// It becomes the log again only if that can lose nothing: the partition has no records here, and
/// no other replica that could truncate it.
final class DisplacedLogs {
    private static final Logger LOGGER = LoggerFactory.getLogger(DisplacedLogs.class);

    private DisplacedLogs() {}

    /// Must be called before the directories are reconciled with the metadata.
    static void restore(List<DataDir> directories, int nodeId, ClusterImage image) {
        if (!directories.stream().allMatch(DataDir::isOnline)) {
            return;
        }
        var all = directories.stream().map(DataDir::logs).toList();
        for (var directory : directories) {
            if (directory.logs().strayCount() > 0) {
                ManagedDirectory.runIfOnline(directory, logs -> restore(logs, all, nodeId, image));
            }
        }
    }

    private static void restore(
            LogDirectory logs, List<LogDirectory> all, int nodeId, ClusterImage image) {
        var newestFirst = Comparator.comparingLong(StrayLog::modifiedMs).reversed();
        for (var stray : logs.strays().stream().sorted(newestFirst).toList()) {
            var partition = displacedPartition(stray, image).orElse(null);
            if (partition == null || !logs.wasWritten(stray.path())) {
                continue;
            }
            var replicas = image.partition(partition.topic(), partition.partition()).replicas();
            if (replicas.equals(List.of(nodeId))
                    && all.stream().noneMatch(each -> each.wasWritten(each.pathOf(partition)))) {
                all.forEach(each -> each.removeUnwritten(partition, stray.topicId()));
                logs.restoreStray(stray, partition);
                LOGGER.atWarn()
                        .addKeyValue("partition", partition)
                        .addKeyValue("directory", stray.path())
                        .log(
                                "restored a log that a topic with a name in another case had displaced");
            } else {
                LOGGER.atWarn()
                        .addKeyValue("partition", partition)
                        .addKeyValue("directory", stray.path())
                        .log(
                                "stray directory has records of a partition that a topic with a name in another case had displaced; recover them with moldau strays replay");
            }
        }
    }

    private static Optional<TopicPartition> displacedPartition(StrayLog stray, ClusterImage image) {
        var owner = image.topic(stray.topicId());
        return PartitionDirectoryName.parse(stray.partition())
                .filter(named ->
                        owner != null
                                && owner.hasPartition(named.partition())
                                && owner.name().equalsIgnoreCase(named.topic())
                                && !owner.name().equals(named.topic()))
                .map(named -> new TopicPartition(owner.name(), named.partition()));
    }
}
