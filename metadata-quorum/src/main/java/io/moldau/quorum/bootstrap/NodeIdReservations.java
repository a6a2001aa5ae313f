package io.moldau.quorum.bootstrap;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// Node ids that are reserved for joining nodes, so that two concurrent joins do not get the same
/// id. The oldest reservations are evicted, so a node that delays its join may get another id.
final class NodeIdReservations {
    private static final int RESERVATIONS_MAX = 1_000;

    private final Map<Uuid, ClusterPeer> reserved = new LinkedHashMap<>();

    synchronized ClusterPeer reserve(ClusterPeer peer) {
        reserved.remove(peer.directoryId());
        reserved.put(peer.directoryId(), peer);
        if (reserved.size() > RESERVATIONS_MAX) {
            reserved.remove(reserved.keySet().iterator().next());
        }
        return peer;
    }

    /// Releases the reservation of a node that has become a member. Its membership protects the id
    /// from then on.
    synchronized void release(Uuid directoryId) {
        reserved.remove(directoryId);
    }

    synchronized Optional<Integer> nodeIdOf(Uuid directoryId) {
        return Optional.ofNullable(reserved.get(directoryId)).map(ClusterPeer::nodeId);
    }

    /// Returns the node that reserved the id most recently.
    synchronized Optional<ClusterPeer> holder(int nodeId) {
        return reserved.values().stream()
                .filter(peer -> peer.nodeId() == nodeId)
                .reduce((_, newer) -> newer);
    }

    synchronized Set<Integer> nodeIds() {
        return reserved.values().stream().map(ClusterPeer::nodeId).collect(Collectors.toSet());
    }
}
