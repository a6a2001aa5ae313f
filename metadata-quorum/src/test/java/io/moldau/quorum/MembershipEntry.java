package io.moldau.quorum;

import io.moldau.quorum.common.PeerIds;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.util.ProtoUtils;

/// A membership of the quorum, as sorted node ids.
///
/// @param index of its log entry; -1 for the membership that a node was first started with
/// @param oldVoters empty unless this is a joint membership
record MembershipEntry(
        long index, List<Integer> voters, List<Integer> observers, List<Integer> oldVoters) {

    static MembershipEntry of(RaftConfiguration membership) {
        return new MembershipEntry(
                membership.getLogEntryIndex(),
                ids(membership.getCurrentPeers(RaftPeerRole.FOLLOWER)),
                ids(membership.getCurrentPeers(RaftPeerRole.LISTENER)),
                ids(membership.getPreviousPeers(RaftPeerRole.FOLLOWER)));
    }

    static MembershipEntry of(LogEntryProto entry) {
        var membership = entry.getConfigurationEntry();
        return new MembershipEntry(
                entry.getIndex(),
                ids(ProtoUtils.toRaftPeers(membership.getPeersList())),
                ids(ProtoUtils.toRaftPeers(membership.getListenersList())),
                ids(ProtoUtils.toRaftPeers(membership.getOldPeersList())));
    }

    private static List<Integer> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> PeerIds.nodeId(peer.getId())).sorted().toList();
    }

    boolean isJoint() {
        return !oldVoters.isEmpty();
    }

    /// Returns each set of voters of which an election or a commit needs a majority.
    List<List<Integer>> voterSets() {
        return isJoint() ? List.of(oldVoters, voters) : List.of(voters);
    }

    /// Returns the voters and observers, without those that a joint membership removes.
    List<Integer> members() {
        return Stream.concat(voters.stream(), observers.stream()).toList();
    }

    boolean contains(int node) {
        return members().contains(node) || oldVoters.contains(node);
    }

    @Override
    public String toString() {
        return "voters %s%s and observers %s at index %s"
                .formatted(isJoint() ? oldVoters + " -> " : "", voters, observers, index);
    }
}
