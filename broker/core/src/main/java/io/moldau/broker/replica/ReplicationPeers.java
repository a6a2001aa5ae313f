package io.moldau.broker.replica;

import io.moldau.broker.replication.ReplicaStateMachineFactory;
import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.broker.replication.stream.FollowerPartition;
import io.moldau.broker.shard.Shard;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.election.LogRange;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/// The operations that replicas need from the rest of the cluster.
public interface ReplicationPeers {
    /// Returns true once this process is registered with the cluster. Until then the metadata may
    /// describe the node's previous incarnation. If the node resumed that leadership, it would
    /// reassign offsets that its disk has lost, in an epoch in which other replicas already have
    /// records at those offsets.
    default boolean isNodeRegistered() {
        return true;
    }

    /// Returns true if the node is registered, but its inter-node port is not open. Then
    /// [#isNodeRegistered()] is false, and only the reports for elections work.
    default boolean isStandalone() {
        return false;
    }

    /// Returns true if the quorum acts on the report of a missing or shortened log of the topic.
    default boolean electsAfterLosses(Uuid topicId) {
        return false;
    }

    /// Subscribes the partition to the stream to the leader's node. Must run on the partition's
    /// shard thread.
    void follow(int leaderId, FollowerPartition partition);

    void unfollow(int leaderId, FollowerPartition partition);

    /// Submits an ISR change to the metadata quorum.
    CompletableFuture<Outcome> alterPartition(AlterPartition command);

    /// Asks the quorum to remove this node's unusable replica from the ISR and to elect another
    /// leader if one is eligible. Sends nothing if the command would have no effect.
    ///
    /// @param mayHaveLostRecords whether acknowledged records may have been lost
    /// @param needsNewEpoch whether this node needs a new leader epoch if no other replica can lead
    void leaveIsr(Uuid topicId, int partition, boolean mayHaveLostRecords, boolean needsNewEpoch);

    /// Reports the local log for an election that compares logs. The report may be lost.
    default void reportLog(ComparedPartition partition, LogRange log) {}

    /// Called on `shard` when a replica is in the ISR for the first time since the node started.
    default void onInSync(PartitionId partition, Shard shard) {}

    ReplicationSettings settings();

    /// Runs `task` once, in the next periodic tick of `shard`, which must be the calling thread.
    /// Returns false if there are no ticks.
    default boolean runInNextTick(Shard shard, Runnable task) {
        return false;
    }

    /// See [ShardDelays#totalMs].
    default long shardDelayMs(Shard shard) {
        return 0;
    }

    /// Returns the factory of the leader and follower state machines.
    default ReplicaStateMachineFactory stateMachineFactory() {
        return ReplicaStateMachineFactory.PRODUCTION;
    }

    /// Returns the quotas for out-of-sync replicas.
    ReplicationQuotas quotas();

    /// Returns the throttle for records that this node sends to out-of-sync followers of the
    /// partitions that [#quotas()] lists.
    ReplicationThrottle leaderThrottle();

    /// Returns the throttle for records that this node receives as an out-of-sync follower.
    ReplicationThrottle followerThrottle();

    /// Returns the throttle for records that this node sends to replicas that are being added.
    default ReplicationThrottle moveThrottle() {
        return UNTHROTTLED;
    }

    /// Called when nodes have registered, been fenced, changed address or been removed. Runs on the
    /// thread that applies metadata.
    void onNodesChanged(ClusterImage before, ClusterImage after);

    ReplicationThrottle UNTHROTTLED = new ReplicationThrottle(() -> Long.MAX_VALUE, 0);

    /// The peers of a node that is not connected to the cluster.
    @SuppressWarnings(
            "ClassInitializationDeadlock") // It is used before any other `NoPeers` exists.
    ReplicationPeers NONE = new NoPeers();
}
