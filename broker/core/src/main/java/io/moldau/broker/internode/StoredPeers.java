package io.moldau.broker.internode;

import io.moldau.env.HostPort;
import io.moldau.quorum.bootstrap.StoredMembership;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The other members of the cluster, as a node's quorum directory records them.
@NullMarked
public record StoredPeers(List<QuorumMember> members) {
    /// Reads the directory without changing it.
    public static StoredPeers read(Path quorumDirectory) throws IOException {
        var stored = StoredMembership.read(quorumDirectory).orElse(null);
        if (stored == null || stored.membership().isEmpty()) {
            return new StoredPeers(List.of());
        }
        var current =
                QuorumIdentity.find(quorumDirectory).stream()
                        .flatMap(known ->
                                Stream.concat(known.voters().stream(), known.observers().stream()))
                        .toList();
        // The quorum records its members only once it runs.
        var members =
                current.isEmpty()
                        ? stored.membership().get().voters().stream()
                                .map(peer ->
                                        new QuorumMember(
                                                peer.nodeId(), peer.directoryId(), peer.address()))
                        : current.stream();
        return new StoredPeers(
                members.filter(member -> !member.directoryId().equals(stored.directoryId()))
                        .toList());
    }

    /// Whether a member has an address other than loopback.
    public boolean includesOtherMachines() {
        return members.stream()
                .map(QuorumMember::address)
                .anyMatch(address -> address != null && !HostPort.isLoopback(address.host()));
    }
}
