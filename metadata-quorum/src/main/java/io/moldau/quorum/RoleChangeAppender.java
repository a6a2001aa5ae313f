package io.moldau.quorum;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;

/// A no-op appender that replaces the first of two appenders that a new Ratis leader creates for
/// one member.
///
/// While a member changes between voter and observer, the joint configuration lists it in both
/// roles. A leader that is elected at that moment creates two appenders for it, fails on the
/// duplicate name, and never becomes ready, without reporting an error. This appender therefore has
/// a distinct name. The second appender replicates the log, and Ratis tracks its progress. This one
/// is removed when the membership change completes.
record RoleChangeAppender(
        RaftServer.Division getServer,
        LeaderState getLeaderState,
        FollowerInfo getFollower,
        AwaitForSignal getEventAwaitForSignal)
        implements LogAppender {
    static RoleChangeAppender of(
            RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        return new RoleChangeAppender(
                division, leader, follower, new AwaitForSignal(follower.getId() + ", changing"));
    }

    @Override
    public RaftPeerId getFollowerId() {
        return RaftPeerId.valueOf(getFollower.getId() + ", changing");
    }

    @Override
    public void start() {
        // The second appender does this.
    }

    @Override
    public void run() {
        // Never started.
    }

    @Override
    public boolean isRunning() {
        return false;
    }

    @Override
    public CompletableFuture<?> stopAsync() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void triggerHeartbeat() {
        // The second appender does this.
    }

    @Override
    public long getCallId() {
        return 0;
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    @Override
    public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat) {
        throw new UnsupportedOperationException("this appender sends no requests");
    }

    @Override
    public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex first) {
        throw new UnsupportedOperationException("this appender sends no requests");
    }

    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(
            String requestId, SnapshotInfo snapshot) {
        return List.of();
    }
}
