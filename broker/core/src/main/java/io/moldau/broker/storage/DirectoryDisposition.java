package io.moldau.broker.storage;

import io.moldau.log.LogName;
import io.moldau.metadata.ClusterImage;
import org.apache.kafka.common.Uuid;

/// The action to take for a partition directory that is not open. This is the only place that
/// decides to delete one: the metadata must have assigned the replica to this node, and no longer
/// do so.
sealed interface DirectoryDisposition {
    record Keep() implements DirectoryDisposition {}

    record Delete(String reason) implements DirectoryDisposition {}

    record MoveToTrash() implements DirectoryDisposition {}

    record MarkAsStray(String reason) implements DirectoryDisposition {}

    /// @param latestEpoch the latest leader epoch in the log; -1 to skip the comparison
    static DirectoryDisposition of(
            LogName log,
            int latestEpoch,
            int nodeId,
            ClusterImage image,
            AssignedReplicas assigned) {
        int index = log.partition().partition();
        var topic = image.topic(log.partition().topic());
        boolean isAssigned =
                topic != null
                        && topic.hasPartition(index)
                        && topic.partitions().get(index).replicas().contains(nodeId);
        if (log.topicId().equals(Uuid.ZERO_UUID)) {
            // The log directory decides when it opens the log, based on whether the log was ever
            // flushed.
            return isAssigned ? new Keep() : new MarkAsStray("its topic id is missing or corrupt");
        }
        boolean wasAssigned = assigned.contains(new AssignedReplicas.Id(log.topicId(), index));
        var owner = image.topic(log.topicId());
        if (image.trash().contains(log.topicId())) {
            return new MoveToTrash(); // It is deleted from there if it is not assigned.
        }
        if (owner == null) {
            return wasAssigned
                    ? new Delete("its topic was deleted")
                    : new MarkAsStray("the metadata has no record of its topic id");
        }
        if (!owner.name().equals(log.partition().topic())) {
            return new MarkAsStray("its topic id belongs to topic " + owner.name());
        }
        if (isAssigned) {
            // If the log were kept, its later records would be treated as corrupt and truncated.
            return latestEpoch > owner.partitions().get(index).leaderEpoch()
                    ? new MarkAsStray("it has a later leader epoch than the metadata")
                    : new Keep();
        }
        return wasAssigned && owner.hasPartition(index)
                ? new Delete("its replica was moved to another node")
                : new MarkAsStray("the metadata has no record of this replica on this node");
    }
}
