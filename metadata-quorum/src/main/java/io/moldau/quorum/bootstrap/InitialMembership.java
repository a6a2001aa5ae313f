package io.moldau.quorum.bootstrap;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// The cluster id and the initial voters of a cluster. One node chooses them at bootstrap, and only
/// `moldau recover` replaces them.
///
/// @param voters the initial voters, ordered by directory id
/// @param formerMembers the directory ids of the initial voters and the known members before each
///   recovery
public record InitialMembership(
        String clusterId, List<ClusterPeer> voters, List<Uuid> formerMembers) {
    public InitialMembership {
        voters = List.copyOf(voters);
        formerMembers = List.copyOf(formerMembers);
    }

    /// The membership of a cluster that was never recovered.
    public InitialMembership(String clusterId, List<ClusterPeer> voters) {
        this(clusterId, voters, List.of());
    }

    /// Returns true if this cluster was recovered from `other`, directly or not.
    public boolean supersedes(InitialMembership other) {
        return other.voters.stream().anyMatch(voter -> formerMembers.contains(voter.directoryId()));
    }

    /// Returns true if the two clusters were bootstrapped or recovered independently of each other,
    /// even if they have the same id.
    boolean isSeparateFrom(InitialMembership other) {
        return !voters.isEmpty()
                && !other.voters.isEmpty()
                && other.voters.stream().allMatch(voter -> voter(voter.directoryId()).isEmpty())
                && !supersedes(other)
                && !other.supersedes(this);
    }

    /// Returns the message for a node that was a member before the recovery.
    String formerMemberRejection() {
        return "cluster %s was recovered without this node, so its metadata is obsolete: run moldau recover --rejoin on it to keep its records, or give it an empty data directory"
                .formatted(clusterId);
    }

    /// Returns the message for a member of a separate cluster that has reached `node` of this one.
    String separateClusterRejection(String node) {
        return "%s belongs to a cluster %s that was bootstrapped separately from this node's: correct cluster.join, or give the node of the wrong cluster an empty data directory"
                .formatted(node, clusterId);
    }

    /// Returns the initial voter that has this directory id, if any.
    public Optional<ClusterPeer> voter(Uuid directoryId) {
        return voters.stream().filter(peer -> peer.directoryId().equals(directoryId)).findFirst();
    }
}
