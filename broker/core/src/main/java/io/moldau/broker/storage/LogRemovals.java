package io.moldau.broker.storage;

import io.moldau.broker.replica.LogRemoval;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.PartitionImage;
import org.apache.kafka.common.Uuid;

/// Decides what happens to an open log that a new image no longer assigns to this node. A snapshot
/// can replace the image with one that was rolled back, so absence from it proves no deletion.
/// [DirectoryDisposition] decides about the logs that a starting node finds.
public final class LogRemovals {
    static final String NO_DELETION =
            "its topic is missing from the metadata, which has no record of a deletion: the metadata"
                    + " was rolled back, or this node missed the deletion. Replay the records if you"
                    + " need them, and otherwise remove the directory";

    private LogRemovals() {}

    /// @param image does not have the topic
    public static LogRemoval ofMissingTopic(Uuid topicId, ClusterImage image) {
        if (image.trash().contains(topicId)) {
            return new LogRemoval.MoveToTrash();
        }
        return image.wasDeleted(topicId)
                ? new LogRemoval.Delete()
                : new LogRemoval.SetAside(NO_DELETION);
    }

    /// @param before has the replica
    /// @param after does not have the replica
    /// @param image has `after`
    public static LogRemoval ofMoved(
            int nodeId, PartitionImage before, PartitionImage after, ClusterImage image) {
        return after.partitionEpoch() > before.partitionEpoch()
                        && mayDelete(nodeId, before.leaderEpoch(), after, image)
                ? new LogRemoval.Delete()
                : new LogRemoval.SetAside(
                        "the metadata was rolled back to before this node received the replica");
    }

    /// Returns true if the metadata accounts for the removal of a replica that has reached `epoch`.
    /// Later elections can hide a rollback from a mere comparison of the leader epochs.
    static boolean mayDelete(int nodeId, int epoch, PartitionImage current, ClusterImage image) {
        return image.supports(FeatureLevel.REPLICA_REMOVALS)
                ? current.wasRemovedAfter(nodeId, epoch)
                : current.leaderEpoch() >= epoch;
    }
}
