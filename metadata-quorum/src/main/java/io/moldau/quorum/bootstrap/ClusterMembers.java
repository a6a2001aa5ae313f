package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// A member's view of the cluster's membership, and the operations that change it.
///
/// Changes succeed only on the quorum leader and fail on other nodes.
public interface ClusterMembers {
    boolean isLeader();

    /// Returns the quorum leader's address; empty if there is no leader or its address is unknown.
    Optional<HostPort> leader();

    /// Returns the time since this node last received a request of the leader.
    long leaderSilenceMs();

    List<ClusterPeer> voters();

    List<ClusterPeer> observers();

    /// Returns the node ids that are or were in use: those of registered nodes and those in replica
    /// assignments.
    Set<Integer> takenNodeIds();

    /// Returns the offline partitions that may need the logs of the removed node with this id, and
    /// that would continue without them if an empty node took the id.
    List<String> partitionsAtRisk(int nodeId);

    /// Returns true if the controller considers the node alive.
    boolean isAlive(int nodeId);

    /// Returns true if the node id was last registered with this directory.
    boolean isRegistered(int nodeId, Uuid directoryId);

    /// Returns the address with which each node has last registered, by node id.
    Map<Integer, HostPort> registeredAddresses();

    /// Returns the finalized feature level, which every node must support.
    int featureLevel();

    /// Records that a member has restarted, possibly at another address.
    void restartedAt(ClusterPeer peer);

    CompletableFuture<Void> addObserver(ClusterPeer peer);

    /// Replaces a member with `peer`.
    CompletableFuture<Void> replace(ClusterPeer replaced, ClusterPeer peer);

    CompletableFuture<Void> remove(ClusterPeer peer);

    CompletableFuture<Void> promote(ClusterPeer peer);

    /// @param isForced skips the check that the resulting majority is online
    CompletableFuture<Void> demote(ClusterPeer peer, boolean isForced);

    /// Returns the voters and the observers.
    default List<ClusterPeer> all() {
        return Stream.concat(voters().stream(), observers().stream()).toList();
    }
}
