package org.apache.ratis.server.impl;

import java.lang.invoke.VarHandle;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.leader.FollowerInfo;

/// Corrects a leader that is elected during a change of the members (section 4.3).
final class LeaderCorrections {
    private static final VarHandle SERVER = Corrections.field(LeaderStateImpl.class, "server");

    private LeaderCorrections() {}

    /// Returns the membership of the leader's first entry, which must stay joint until it is
    /// committed. Ratis drops the old voters at once, and those could then elect another leader
    /// without any of the new ones.
    static RaftConfigurationImpl firstEntry(
            RaftConfigurationImpl.Builder newVoters, LeaderStateImpl leader) {
        var current = ((RaftServerImpl) SERVER.get(leader)).getRaftConf();
        return current.isStable()
                ? newVoters.build()
                : newVoters.setOldConf(current.getOldConf()).build();
    }

    /// Returns the observers that need an appender. A joint membership lists a node that changes
    /// its role in both roles. Ratis would create two appenders for it and fail, or one for the
    /// leader itself.
    static List<RaftPeer> otherObservers(
            RaftConfigurationImpl membership, RaftPeerRole role, RaftServerImpl server) {
        return membership.getAllPeers(role).stream()
                .filter(peer -> !peer.getId().equals(server.getId()))
                .filter(peer -> membership.getPeer(peer.getId(), RaftPeerRole.FOLLOWER) == null)
                .toList();
    }

    /// Ratis closes a removed leader under its lock, and waits there for the requests that wait for
    /// that lock.
    static void closeAfterRemoval(RaftServerImpl server) {
        Thread.ofPlatform().name("quorum-close").daemon(true).start(server::close);
    }

    /// Ratis ignores the higher term of a node that is being added, which then never accepts an
    /// entry.
    static boolean heedsTermOf(FollowerInfo follower) {
        return true;
    }
}
