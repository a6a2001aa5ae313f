package io.moldau.quorum.bootstrap;

import io.moldau.peer.PeerAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// A member's view of the cluster's membership, and the operations that change it.
///
/// Changes succeed only on the quorum leader and fail on other nodes.
public interface Members {
    boolean leads();

    /// Returns the quorum leader's address; empty if there is no leader or its address is unknown.
    Optional<PeerAddress> leader();

    List<Peer> voters();

    List<Peer> listeners();

    /// Returns the node ids that are or were in use: those of registered nodes and those in replica
    /// assignments.
    Set<Integer> takenNodeIds();

    /// Returns true if the controller considers the node alive.
    boolean isAlive(int nodeId);

    /// Returns the finalized feature level, which every node must support.
    int featureLevel();

    /// Records that a member has restarted, possibly at another address.
    void restartedAt(Peer peer);

    CompletableFuture<Void> addListener(Peer peer);

    /// Replaces a member with `peer`.
    CompletableFuture<Void> replace(Peer gone, Peer peer);

    CompletableFuture<Void> remove(Peer peer);

    CompletableFuture<Void> promote(Peer peer);

    CompletableFuture<Void> demote(Peer peer);

    /// Returns the voters and the observers.
    default List<Peer> all() {
        return Stream.concat(voters().stream(), listeners().stream()).toList();
    }
}
