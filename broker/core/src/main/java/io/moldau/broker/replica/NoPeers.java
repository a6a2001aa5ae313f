package io.moldau.broker.replica;

import io.moldau.broker.replication.ReplicationSettings;
import io.moldau.broker.replication.stream.FollowerPartition;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.AlterPartition;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// The peers of a node that is not connected to other nodes.
@NullMarked
public class NoPeers implements ReplicationPeers {
    @Override
    public boolean isNodeRegistered() {
        return false;
    }

    @Override
    public void follow(int leaderId, FollowerPartition partition) {
        // All replicas are notified when peers become available.
    }

    @Override
    public void unfollow(int leaderId, FollowerPartition partition) {
        // There are no subscriptions.
    }

    @Override
    public CompletableFuture<Outcome> alterPartition(AlterPartition command) {
        return CompletableFuture.failedFuture(new IllegalStateException("this node has no peers"));
    }

    @Override
    public void leaveIsr(
            Uuid topicId, int partition, boolean mayHaveLostRecords, boolean needsNewEpoch) {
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
    public ReplicationThrottle leaderThrottle() {
        return UNTHROTTLED;
    }

    @Override
    public ReplicationThrottle followerThrottle() {
        return UNTHROTTLED;
    }

    @Override
    public void onNodesChanged(ClusterImage before, ClusterImage after) {
        // There are no connections to update.
    }
}
