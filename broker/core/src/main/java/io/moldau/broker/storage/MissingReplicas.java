package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The replicas whose log this node has had, but does not find. Their logs are not created until an
/// election has decided about them, so each later start finds them missing again. Thread-safe.
@NullMarked
final class MissingReplicas {
    private static final Logger LOGGER = LoggerFactory.getLogger(MissingReplicas.class);

    private final Set<AssignedReplicas.Id> missing = ConcurrentHashMap.newKeySet();

    /// The replicas that were missing, and may now get an empty log.
    private final Set<AssignedReplicas.Id> replaced = ConcurrentHashMap.newKeySet();

    /// The directories that may be the mount point of the disk with the missing logs.
    private volatile Set<DataDir> suspects = Set.of();

    /// Returns the replicas that must have a log at the start. After the replacement of a
    /// directory, the list may be lost or outdated too, so these are all replicas of the node. That
    /// includes a new node with the ID of a removed one, which is still assigned replicas.
    ///
    /// Internal topics have their state in the quorum, and so lose nothing with a log.
    static Map<AssignedReplicas.Id, TopicPartition> expected(
            int nodeId, ClusterImage image, AssignedReplicas assigned, List<DataDir> directories) {
        boolean expectsAll = directories.stream().anyMatch(DataDir::isOutdated);
        var expected = new HashMap<AssignedReplicas.Id, TopicPartition>();
        var trashed = image.trash().all().stream().map(each -> each.topic());
        for (TopicImage topic : Stream.concat(image.topicsOn(nodeId).stream(), trashed).toList()) {
            for (int i = 0; !topic.internal() && i < topic.partitions().size(); i++) {
                var id = new AssignedReplicas.Id(topic.id(), i);
                if (topic.partitions().get(i).replicas().contains(nodeId)
                        && (expectsAll || assigned.wasStored(id))) {
                    expected.put(id, new TopicPartition(topic.name(), i));
                }
            }
        }
        return expected;
    }

    void add(Map<AssignedReplicas.Id, TopicPartition> replicas) {
        if (missing.addAll(replicas.keySet())) {
            LOGGER.atError()
                    .addKeyValue("partition", replicas.values().iterator().next())
                    .addKeyValue("partitions", replicas.size())
                    .addKeyValue(
                            "remedy",
                            "if 'moldau cluster health' lists it, restart this node with its disk mounted and in log.dirs, or accept the loss with 'moldau partitions elect TOPIC --unclean'")
                    .log(
                            "log is missing; the partition is offline unless another replica has its records");
        }
    }

    boolean contains(Uuid topicId, int partition) {
        return !missing.isEmpty() && missing.contains(new AssignedReplicas.Id(topicId, partition));
    }

    /// Must be called at the start. A directory is outdated only at the first start without its
    /// disk. At a later one, it is still without a log.
    void suspect(List<ManagedDirectory> directories) {
        boolean isAnyOutdated = directories.stream().anyMatch(each -> each.dir.isOutdated());
        suspects =
                directories.stream()
                        .filter(each ->
                                isAnyOutdated ? each.dir.isOutdated() : each.partitions == 0)
                        .map(each -> each.dir)
                        .collect(Collectors.toSet());
    }

    /// Returns true if the return of the missing logs may hide what is written to the directory.
    boolean mayReturnTo(DataDir directory) {
        return !missing.isEmpty() && suspects.contains(directory);
    }

    boolean isOrWasMissing(AssignedReplicas.Id replica) {
        return missing.contains(replica) || replaced.contains(replica);
    }

    void replace(Uuid topicId, int partition) {
        var replica = new AssignedReplicas.Id(topicId, partition);
        replaced.add(replica);
        missing.remove(replica);
    }

    void remove(Uuid topicId, int partition) {
        var replica = new AssignedReplicas.Id(topicId, partition);
        missing.remove(replica);
        replaced.remove(replica);
    }
}
