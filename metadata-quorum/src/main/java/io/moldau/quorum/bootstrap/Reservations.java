package io.moldau.quorum.bootstrap;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// Node ids that are reserved for joining nodes, so that two concurrent joins do not get the same
/// id. The oldest reservations are evicted, so a node that delays its join may get another id.
final class Reservations {
    private static final int PROMISES_MAX = 100;

    private final Map<Uuid, Peer> promised = new LinkedHashMap<>();

    synchronized Peer keep(Peer peer) {
        promised.remove(peer.directoryId());
        promised.put(peer.directoryId(), peer);
        if (promised.size() > PROMISES_MAX) {
            promised.remove(promised.keySet().iterator().next());
        }
        return peer;
    }

    /// Releases the reservation of a node that has become a member. Its membership protects the id
    /// from then on.
    synchronized void redeem(Uuid directoryId) {
        promised.remove(directoryId);
    }

    synchronized Optional<Integer> of(Uuid directoryId) {
        return Optional.ofNullable(promised.get(directoryId)).map(Peer::nodeId);
    }

    /// Returns the node that reserved the id most recently.
    synchronized Optional<Peer> holder(int nodeId) {
        return promised.values().stream()
                .filter(peer -> peer.nodeId() == nodeId)
                .reduce((_, newer) -> newer);
    }

    synchronized Set<Integer> nodeIds() {
        return promised.values().stream().map(Peer::nodeId).collect(Collectors.toSet());
    }
}
