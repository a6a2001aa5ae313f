package io.moldau.quorum.ratis;

import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Corrections;
import org.apache.ratis.server.impl.ElectionTimer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The operations that Ratis's API lacks. Decision 0031 lists the reason and the test of each.
@NullMarked
public final class RatisInternals {
    /// What the corrected classes of Ratis need from the transport.
    public interface Transport extends Corrections.Transport {}

    private RatisInternals() {}

    /// @throws IllegalStateException if Ratis was loaded without Moldau's corrections
    public static void checkCorrections() {
        Corrections.check();
    }

    /// Makes the leader treat a follower as caught up.
    public static void markCaughtUp(FollowerInfo follower) {
        try {
            var catchUp = follower.getClass().getDeclaredMethod("catchUp");
            catchUp.setAccessible(true);
            catchUp.invoke(follower);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "this version of Ratis cannot mark a follower as caught up", e);
        }
    }

    /// Returns false unless this node follows `leader` in `term`.
    public static boolean restartElectionTimer(
            RaftServer.Division division, RaftPeerId leader, long term) {
        return ElectionTimer.restart(division, leader, term);
    }

    /// Returns the membership that was applied last, or null if there is none.
    public static @Nullable RaftConfiguration appliedMembership(RaftServer.Division division) {
        return ((RaftStorageImpl) division.getRaftStorage()).readRaftConfiguration();
    }
}
