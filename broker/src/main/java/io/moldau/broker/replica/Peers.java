package io.moldau.broker.replica;

import io.moldau.broker.replication.ReplicaCores;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.broker.replication.stream.FollowedPartition;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.ChangeIsr;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/// The operations that replicas need from the rest of the cluster.
public interface Peers {
    /// Returns true once this process is registered with the cluster. Until then the metadata may
    /// describe the node's previous incarnation. If the node resumed that leadership, it would
    /// reassign offsets that its disk has lost, in an epoch in which other replicas already have
    /// records at those offsets.
    default boolean knowThisNode() {
        return true;
    }

    /// Subscribes the partition to the stream to the leader's node. Must run on the partition's
    /// shard thread.
    void follow(int leaderId, FollowedPartition partition);

    void unfollow(int leaderId, FollowedPartition partition);

    /// Submits an ISR change to the metadata quorum.
    CompletableFuture<Outcome> changeIsr(ChangeIsr command);

    /// Asks the quorum to remove this node's unusable replica from the ISR and to elect another
    /// leader if one is eligible. Sends nothing if the command would have no effect.
    ///
    /// @param lost whether acknowledged records may have been lost
    /// @param renewing whether this node needs a new leader epoch if no other replica can lead
    void giveUp(Uuid topicId, int partition, boolean lost, boolean renewing);

    ReplicationSettings settings();

    /// Returns the factory of the leader and follower state machines.
    default ReplicaCores cores() {
        return ReplicaCores.PRODUCTION;
    }

    /// Returns the quotas for out-of-sync replicas.
    ReplicationQuotas quotas();

    /// Returns the throttle for records that this node sends to out-of-sync followers of the
    /// partitions that [#quotas()] lists.
    ByteRate sendingRate();

    /// Returns the throttle for records that this node receives as an out-of-sync follower.
    ByteRate takingRate();

    /// Called when nodes have registered, been fenced, changed address or been removed. Runs on the
    /// thread that applies metadata.
    void onNodesChanged(ClusterImage before, ClusterImage after);

    ByteRate UNBOUNDED = new ByteRate(() -> Long.MAX_VALUE, 0);

    /// The peers of a node that is not connected to the cluster.
    Peers NONE =
            new Peers() {
                @Override
                public boolean knowThisNode() {
                    return false;
                }

                @Override
                public void follow(int leaderId, FollowedPartition partition) {
                    // All replicas are notified when peers become available.
                }

                @Override
                public void unfollow(int leaderId, FollowedPartition partition) {
                    // There are no subscriptions.
                }

                @Override
                public CompletableFuture<Outcome> changeIsr(ChangeIsr command) {
                    return CompletableFuture.failedFuture(
                            new IllegalStateException("this node has no peers"));
                }

                @Override
                public void giveUp(Uuid topicId, int partition, boolean lost, boolean renewing) {
                    // No other node could lead. The request is repeated once peers are available.
                }

                @Override
                public ReplicationSettings settings() {
                    return ReplicationSettings.DEFAULT;
                }

                @Override
                public ReplicationQuotas quotas() {
                    return ReplicationQuotas.NONE;
                }

                @Override
                public ByteRate sendingRate() {
                    return UNBOUNDED;
                }

                @Override
                public ByteRate takingRate() {
                    return UNBOUNDED;
                }

                @Override
                public void onNodesChanged(ClusterImage before, ClusterImage after) {
                    // There are no connections to update.
                }
            };
}
