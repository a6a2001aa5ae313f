package io.moldau.quorum.bootstrap;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// The cluster id and the initial voters of a cluster. One node chooses them at bootstrap, and they
/// never change.
///
/// @param voters the initial voters, ordered by directory id
public record InitialMembership(String clusterId, List<ClusterPeer> voters) {
    public InitialMembership {
        voters = List.copyOf(voters);
    }

    /// Returns the initial voter that has this directory id, if any.
    public Optional<ClusterPeer> voter(Uuid directoryId) {
        return voters.stream().filter(peer -> peer.directoryId().equals(directoryId)).findFirst();
    }
}
