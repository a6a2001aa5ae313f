package io.moldau.broker.storage;

import io.moldau.log.directory.LogName;
import io.moldau.metadata.ClusterImage;
import java.util.function.IntSupplier;
import org.apache.kafka.common.Uuid;

/// The action to take for a partition directory that is not open. It is deleted only if the
/// metadata has assigned the replica to this node, and has since deleted the topic or moved the
/// replica.
sealed interface DirectoryDisposition {
    record Keep() implements DirectoryDisposition {}

    record Delete(String reason) implements DirectoryDisposition {}

    record MoveToTrash() implements DirectoryDisposition {}

    record MarkAsStray(String reason) implements DirectoryDisposition {}

    /// @param isOutdated true if the data directory and the metadata may be from different runs
    /// @param latestEpoch reads the latest leader epoch in the log
    static DirectoryDisposition of(
            LogName log,
            boolean isOutdated,
            IntSupplier latestEpoch,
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
            return ofMissingTopic(log.topicId(), wasAssigned, image);
        }
        if (!owner.name().equals(log.partition().topic())) {
            return new MarkAsStray("its topic id belongs to topic " + owner.name());
        }
        // If the log were kept, its later records would be treated as corrupt and truncated. If it
        // were deleted, a reassignment that was rolled back would lose them.
        if (owner.hasPartition(index)
                && (!isAssigned || isOutdated)
                && latestEpoch.getAsInt() > owner.partitions().get(index).leaderEpoch()) {
            return new MarkAsStray("it has a later leader epoch than the metadata");
        }
        if (isAssigned) {
            return new Keep();
        }
        return wasAssigned
                        && owner.hasPartition(index)
                        && LogRemovals.mayDelete(
                                nodeId,
                                latestEpoch.getAsInt(),
                                owner.partitions().get(index),
                                image)
                ? new Delete("its replica was moved to another node")
                : new MarkAsStray("the metadata has no record of this replica on this node");
    }

    private static DirectoryDisposition ofMissingTopic(
            Uuid topicId, boolean wasAssigned, ClusterImage image) {
        if (!wasAssigned) {
            return new MarkAsStray("the metadata has no record of its topic id");
        }
        return image.wasDeleted(topicId)
                ? new Delete("its topic was deleted")
                : new MarkAsStray(LogRemovals.NO_DELETION);
    }
}
