package io.moldau.metadata;

import io.moldau.proto.link.Link;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A role in which a node submits a command, with the epoch in which the node held it. A node can
/// be paused at any moment, so the role is checked when the command is applied.
@NullMarked
public sealed interface Role {
    /// For a command that a node does not submit in a role, or that contains its own epoch.
    Role NONE = new None();

    /// See [#NONE].
    record None() implements Role {}

    /// The leader of the metadata quorum, which also runs the balancer. A command is valid only in
    /// a log entry of this term.
    record Controller(long term) implements Role {}

    /// The controller's work for one cluster link. It also ends when a cutover begins or a
    /// promotion is forced, because the source may no longer be the origin of a topic then.
    ///
    /// @param source the source's cluster ID, because the name of a deleted link can be used again
    record LinkController(long term, String link, String source, int cutoverId) implements Role {
        public static LinkController of(long term, Link link) {
            return new LinkController(
                    term, link.getName(), link.getSourceClusterId(), link.getCutoverId());
        }
    }

    /// The [live broker with the lowest ID][ClusterImage#firstLiveBroker()], which keeps the
    /// backups and does the cluster's work in the object store.
    ///
    /// @param epoch see [ClusterImage.Parts#firstBrokerEpoch()]
    record FirstBroker(int nodeId, long epoch) implements Role {
        public static FirstBroker of(ClusterImage image) {
            return new FirstBroker(image.firstLiveBroker(), image.parts().firstBrokerEpoch());
        }
    }

    /// The node that has begun the attempt of a backup with this number.
    record BackupCoordinator(long attempt) implements Role {}

    /// The leader of all of these partitions.
    record PartitionLeader(List<Leadership> partitions) implements Role {
        public PartitionLeader(PartitionId partition, int leaderEpoch) {
            this(List.of(new Leadership(partition, leaderEpoch)));
        }
    }

    /// One partition of a [PartitionLeader].
    record Leadership(PartitionId partition, int leaderEpoch) {
        /// Returns null unless the node leads the partition.
        public static @Nullable Leadership of(int nodeId, PartitionId id, ClusterImage image) {
            var partition = image.partition(id);
            return partition == null || partition.leader() != nodeId
                    ? null
                    : new Leadership(id, partition.leaderEpoch());
        }

        public boolean isCurrentIn(ClusterImage image) {
            var current = image.partition(partition);
            return current != null && current.leaderEpoch() == leaderEpoch;
        }
    }

    /// The leader of a group's partition of `__consumer_offsets`.
    ///
    /// @param epoch the leader epoch of that partition, or [MetadataCommand#ANY_COORDINATOR]
    record GroupCoordinator(String groupId, int epoch) implements Role {}

    /// The coordinator of the transactional IDs of one partition of `__transaction_state`. It is
    /// the partition's leader, or else the live broker with the lowest ID, so that transactions
    /// still time out.
    ///
    /// @param nodeId [PartitionImage#NO_LEADER] if no broker is live
    /// @param partition -1 if the topic does not exist
    /// @param epoch the partition's leader epoch; -1 if the topic does not exist
    record TransactionCoordinator(int nodeId, int partition, int epoch) implements Role {
        /// Returns the coordinator of a transactional ID.
        public static TransactionCoordinator of(String transactionalId, ClusterImage image) {
            return CoordinatorPartition.ofTransactions(transactionalId, image)
                    .map(found -> of(found.partition(), found.node(), found.epoch(), image))
                    .orElseGet(() -> of(-1, PartitionImage.NO_LEADER, -1, image));
        }

        /// Returns the coordinator for a partition that has this leader.
        public static TransactionCoordinator of(
                int partition, int leader, int epoch, ClusterImage image) {
            int nodeId = leader == PartitionImage.NO_LEADER ? image.firstLiveBroker() : leader;
            return new TransactionCoordinator(nodeId, partition, epoch);
        }

        /// Returns false if `__transaction_state` does not exist. No client can have looked up a
        /// coordinator then.
        public boolean hasPartition() {
            return partition >= 0;
        }
    }
}
