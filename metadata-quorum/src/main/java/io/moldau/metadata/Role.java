package io.moldau.metadata;

import org.jspecify.annotations.NullMarked;

/// A role in which a node submits a command, with the epoch in which the node held it. A node can
/// be paused at any moment, so the role is checked when the command is applied.
@NullMarked
public sealed interface Role {
    /// For a command that a node does not submit in a role, or that contains its own epoch.
    Role NONE = new None();

    /// See [#NONE].
    record None() implements Role {}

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
