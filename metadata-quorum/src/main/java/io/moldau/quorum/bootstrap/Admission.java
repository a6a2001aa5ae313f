package io.moldau.quorum.bootstrap;

import io.moldau.peer.PeerAddress;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;

/// Decides whether a node may join the cluster, and with which node id. It has no side effects: the
/// caller applies the decision.
final class Admission {
    private Admission() {}

    /// The node that requests to join.
    record Applicant(
            Uuid directoryId, OptionalInt nodeId, PeerAddress address, boolean brokerOnly) {}

    sealed interface Decision {
        /// The node is already a member: the response to its first request was lost, or it lost its
        /// stored membership.
        record Known(Peer peer) implements Decision {}

        record Admit(Peer peer) implements Decision {}

        /// The node replaces a member whose disk was lost.
        record Replace(Peer gone, Peer peer) implements Decision {}

        record Refuse(String sentence) implements Decision {}
    }

    /// @param promised the node ids that are reserved for joining nodes, possibly including this
    ///     one
    static Decision decide(Applicant applicant, Members members, Reservations promised) {
        for (var member : members.all()) {
            if (member.directoryId().equals(applicant.directoryId())) {
                return new Decision.Known(member);
            }
        }
        var decision =
                applicant.nodeId().isPresent()
                        ? numbered(applicant, applicant.nodeId().getAsInt(), members, promised)
                        : unnumbered(applicant, members, promised);
        if (applicant.brokerOnly()
                && decision instanceof Decision.Replace(var gone, _)
                && members.voters().contains(gone)) {
            return new Decision.Refuse(
                    ("this node would replace node %s, which is a voter of the metadata quorum, but it has process.roles=broker: set another node.id, or set process.roles=broker,controller")
                            .formatted(gone.nodeId()));
        }
        return decision;
    }

    private static Decision numbered(
            Applicant applicant, int nodeId, Members members, Reservations promised) {
        var other = promised.holder(nodeId).filter(holder -> !isHere(holder, applicant));
        if (other.isPresent()) {
            return new Decision.Refuse(
                    "node.id=%s is reserved for the joining node at %s: set another node.id, or leave it unset"
                            .formatted(nodeId, other.get().address()));
        }
        var peer = new Peer(nodeId, applicant.directoryId(), applicant.address());
        var former = members.all().stream().filter(member -> member.nodeId() == nodeId).findFirst();
        if (former.isPresent() && former.get().address().equals(applicant.address())) {
            return new Decision.Replace(former.get(), peer);
        }
        if (members.isAlive(nodeId)) {
            return new Decision.Refuse(
                    "node.id=%s is in use by the live node at %s: set another node.id, or leave it unset"
                            .formatted(
                                    nodeId,
                                    former.map(member -> member.address().toString())
                                            .orElse("another address")));
        }
        return former.<Decision>map(gone -> new Decision.Replace(gone, peer))
                .orElseGet(() -> new Decision.Admit(peer));
    }

    /// Returns true if `holder` is the joining node, possibly from before it lost its disk.
    private static boolean isHere(Peer holder, Applicant applicant) {
        return holder.directoryId().equals(applicant.directoryId())
                || holder.address().equals(applicant.address());
    }

    /// A node at the address of an existing member inherits its node id and partitions. Two nodes
    /// cannot listen on one address, so that member no longer exists.
    private static Decision unnumbered(
            Applicant applicant, Members members, Reservations promised) {
        Optional<Peer> former =
                members.all().stream()
                        .filter(member -> member.address().equals(applicant.address()))
                        .findFirst();
        int nodeId =
                former.map(Peer::nodeId)
                        .orElseGet(() ->
                                promised.of(applicant.directoryId())
                                        .orElseGet(() -> firstFree(members, promised)));
        var peer = new Peer(nodeId, applicant.directoryId(), applicant.address());
        return former.<Decision>map(gone -> new Decision.Replace(gone, peer))
                .orElseGet(() -> new Decision.Admit(peer));
    }

    private static int firstFree(Members members, Reservations promised) {
        var taken = new HashSet<>(members.takenNodeIds());
        taken.addAll(promised.nodeIds());
        members.all().forEach(member -> taken.add(member.nodeId()));
        int nodeId = 1;
        while (taken.contains(nodeId)) {
            nodeId++;
        }
        return nodeId;
    }
}
