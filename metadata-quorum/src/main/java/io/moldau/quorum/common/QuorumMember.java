package io.moldau.quorum.common;

import io.moldau.env.HostPort;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/// A voter or observer of the quorum.
///
/// @param directoryId identifies its metadata directory: a node that lost its disk rejoins as a
///   different member
/// @param address its address when it became a member; `null` if it started as a single node
///   without an inter-node port. `MetadataQuorum.addressOf` returns the current address
public record QuorumMember(int nodeId, Uuid directoryId, @Nullable HostPort address) {
    /// Returns true if this is the entry with which the node of that directory lists itself while
    /// it joins: it has no address until the node receives a membership that includes it.
    public boolean isJoiningEntryOf(Uuid ownDirectoryId) {
        return directoryId.equals(ownDirectoryId) && address == null;
    }

    public RaftPeerId peerId() {
        return PeerIds.of(nodeId, directoryId);
    }

    public RaftPeer peer(RaftPeerRole startupRole) {
        var peer = RaftPeer.newBuilder().setId(peerId()).setStartupRole(startupRole);
        return address == null ? peer.build() : peer.setAddress(address.toString()).build();
    }

    public static QuorumMember of(RaftPeer peer) {
        return new QuorumMember(
                PeerIds.nodeId(peer.getId()), PeerIds.directoryId(peer.getId()), addressOf(peer));
    }

    /// Returns the peer's address in the Raft configuration.
    static @Nullable HostPort addressOf(@Nullable RaftPeer peer) {
        var address = peer == null ? null : peer.getAddress();
        return address == null || address.isEmpty()
                ? null
                : HostPort.parse(address, 0).requireConnectable();
    }

    /// Returns `<node id>@<directory id>`, followed by `@<host>:<port>` if the address is known.
    public String text() {
        return address == null ? peerId().toString() : peerId() + "@" + address;
    }

    public static QuorumMember parse(String text) {
        var parts = text.split("@", 3);
        if (parts.length < 2) {
            throw new IllegalArgumentException("'%s' is not a valid quorum member".formatted(text));
        }
        return new QuorumMember(
                Integer.parseInt(parts[0]),
                Uuid.fromString(parts[1]),
                parts.length < 3 ? null : HostPort.parse(parts[2], 0).requireConnectable());
    }
}
