package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Decides whether a node may join the cluster, and with which node id. It has no side effects: the
/// caller applies the decision.
final class NodeAdmission {
    private static final int LISTED_PARTITIONS_MAX = 5;

    private NodeAdmission() {}

    /// The node that requests to join.
    ///
    /// @param aliases other addresses that lead to it
    record JoiningNode(
            Uuid directoryId,
            OptionalInt nodeId,
            HostPort address,
            Set<HostPort> aliases,
            boolean brokerOnly) {
        boolean isAt(HostPort other) {
            return address.equals(other) || aliases.contains(other);
        }

        /// Returns true if `other` is another node with this one's node id or address.
        boolean conflictsWith(ClusterPeer other) {
            return !other.directoryId().equals(directoryId)
                    && (isAt(other.address()) || nodeId.equals(OptionalInt.of(other.nodeId())));
        }
    }

    sealed interface Decision {
        /// The node is already a member: the response to its first request was lost, or it lost its
        /// stored membership.
        record AlreadyMember(ClusterPeer peer) implements Decision {}

        record Admit(ClusterPeer peer) implements Decision {}

        /// The node replaces a member whose disk was lost.
        record Replace(ClusterPeer replaced, ClusterPeer peer) implements Decision {}

        record Reject(String message) implements Decision {}
    }

    /// @param reservations the node ids that are reserved for joining nodes, possibly including
    ///   this one
    static Decision decide(
            JoiningNode node, ClusterMembers members, NodeIdReservations reservations) {
        for (var member : members.all()) {
            if (member.directoryId().equals(node.directoryId())) {
                return new Decision.AlreadyMember(member);
            }
        }
        var decision =
                node.nodeId().isPresent()
                        ? decideWithNodeId(node, node.nodeId().getAsInt(), members, reservations)
                        : decideWithoutNodeId(node, members, reservations);
        if (node.brokerOnly()
                && decision instanceof Decision.Replace(var replaced, _)
                && members.voters().contains(replaced)) {
            return new Decision.Reject(
                    ("this node would replace node %s, which is a voter of the metadata quorum, but"
                                    + " it has process.roles=broker: set another node.id, or set"
                                    + " process.roles=broker,controller")
                            .formatted(replaced.nodeId()));
        }
        return decision;
    }

    /// Admits a node without logs, unless it would make partitions continue without their records.
    static Decision decideForEmptyNode(ClusterPeer peer, ClusterMembers members) {
        var partitions = members.partitionsAtRisk(peer.nodeId());
        if (partitions.isEmpty()) {
            return new Decision.Admit(peer);
        }
        int listed = Math.min(partitions.size(), LISTED_PARTITIONS_MAX);
        return new Decision.Reject(
                ("node.id=%s belongs to a removed node whose offline partitions (%s%s) could"
                                + " continue without their records: set another node.id, or run"
                                + " 'moldau recover --rejoin' on that node's data directory and"
                                + " start it. To accept the loss, run 'moldau cluster upgrade"
                                + " finalize', start this node again, and run 'moldau partitions"
                                + " elect TOPIC --unclean'; or delete the topics")
                        .formatted(
                                peer.nodeId(),
                                String.join(", ", partitions.subList(0, listed)),
                                listed < partitions.size() ? ", ..." : ""));
    }

    private static Decision decideWithNodeId(
            JoiningNode node, int nodeId, ClusterMembers members, NodeIdReservations reservations) {
        var other = reservations.holder(nodeId).filter(holder -> !isSameNode(holder, node));
        if (other.isPresent()) {
            return new Decision.Reject(
                    "node.id=%s is reserved for the joining node at %s: set another node.id, or leave it unset"
                            .formatted(nodeId, other.get().address()));
        }
        var peer = new ClusterPeer(nodeId, node.directoryId(), node.address());
        var former = members.all().stream().filter(member -> member.nodeId() == nodeId).findFirst();
        if (former.isPresent() && node.isAt(former.get().address())) {
            return new Decision.Replace(former.get(), peer);
        }
        // A node receives the log while it is being added, and may register although that fails.
        if (members.isAlive(nodeId) && !members.isRegistered(nodeId, node.directoryId())) {
            return new Decision.Reject(
                    "node.id=%s is in use by the live node at %s: set another node.id, or leave it unset"
                            .formatted(
                                    nodeId,
                                    former.map(member -> member.address().toString())
                                            .orElse("another address")));
        }
        return former.<Decision>map(replaced -> new Decision.Replace(replaced, peer))
                .orElseGet(() -> new Decision.Admit(peer));
    }

    /// Returns true if `holder` is the joining node, possibly from before it lost its disk.
    private static boolean isSameNode(ClusterPeer holder, JoiningNode node) {
        return holder.directoryId().equals(node.directoryId()) || node.isAt(holder.address());
    }

    /// A node at the address of an existing member inherits its node id and partitions. Two nodes
    /// cannot listen on one address, so that member no longer exists.
    private static Decision decideWithoutNodeId(
            JoiningNode node, ClusterMembers members, NodeIdReservations reservations) {
        Optional<ClusterPeer> former =
                members.all().stream().filter(member -> node.isAt(member.address())).findFirst();
        int nodeId =
                former.map(ClusterPeer::nodeId)
                        .orElseGet(() ->
                                reservations
                                        .nodeIdOf(node.directoryId())
                                        .orElseGet(() -> nodeIdFor(node, members, reservations)));
        var peer = new ClusterPeer(nodeId, node.directoryId(), node.address());
        return former.<Decision>map(replaced -> new Decision.Replace(replaced, peer))
                .orElseGet(() -> new Decision.Admit(peer));
    }

    /// A node that was lost before a recovery is still registered, but is no longer a member.
    private static int nodeIdFor(
            JoiningNode node, ClusterMembers members, NodeIdReservations reservations) {
        return members.registeredAddresses().entrySet().stream()
                .filter(registered -> node.isAt(registered.getValue()))
                .mapToInt(Map.Entry::getKey)
                .sorted()
                .filter(id ->
                        !members.isAlive(id)
                                && members.all().stream()
                                        .noneMatch(member -> member.nodeId() == id))
                .filter(id ->
                        reservations
                                .holder(id)
                                .filter(holder -> !isSameNode(holder, node))
                                .isEmpty())
                .findFirst()
                .orElseGet(() -> firstFree(members, reservations));
    }

    private static int firstFree(ClusterMembers members, NodeIdReservations reservations) {
        var taken = new HashSet<>(members.takenNodeIds());
        taken.addAll(reservations.nodeIds());
        members.all().forEach(member -> taken.add(member.nodeId()));
        int nodeId = 1;
        while (taken.contains(nodeId)) {
            nodeId++;
        }
        return nodeId;
    }
}
