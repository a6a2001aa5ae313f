package io.moldau.quorum;

import io.moldau.quorum.common.LeadershipNotifier;
import io.moldau.quorum.common.PeerIds;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.progress.ProgressTracker.Sample;
import io.moldau.quorum.ratis.QuorumDirectory;
import io.moldau.quorum.ratis.RatisInternals;
import io.moldau.quorum.ratis.RatisThreads;
import io.moldau.quorum.replication.LocalAppender;
import io.moldau.quorum.replication.RaftLink;
import io.moldau.quorum.replication.RaftTransport;
import io.moldau.quorum.submit.BatchingAppender;
import io.moldau.quorum.submit.EntryAppender;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;

/// One instance of the Ratis server and its only group.
final class RaftNode {
    private static final Duration WAKE_INTERVAL = Duration.ofMillis(50);

    private final RaftServer server;
    private final RaftServer.Division division;
    private final RaftLink link;
    private final EntryAppender log;

    private RaftNode(RaftServer server, RaftServer.Division division, RaftLink link) {
        this.link = link;
        this.server = server;
        this.division = division;
        this.log =
                new BatchingAppender(
                        new LocalAppender(division, link),
                        () -> division.getRaftLog().getLastCommittedIndex(),
                        link::broadcastCommitIndex,
                        System::nanoTime,
                        link::schedule);
    }

    /// Starts from the state on disk.
    static RaftNode start(
            QuorumConfig config,
            QuorumDirectory directory,
            RaftLink link,
            StateMachineContext context)
            throws IOException {
        RatisInternals.checkCorrections();
        var machine =
                new QuorumStateMachine(
                        directory.restore(), context, directory, config.snapshotThreshold());
        link.syncWith(directory.storageSync());
        var identity = directory.identity();
        var groupId = RaftGroupId.valueOf(identity.groupId());
        var self = PeerIds.of(identity.nodeId(), identity.directoryId());
        var members = directory.members();
        var parameters = new Parameters();
        parameters.put(RaftTransport.LINK, link, RaftLink.class);
        var server =
                RaftServer.newBuilder()
                        .setServerId(self)
                        .setGroup(RaftGroup.valueOf(groupId, members))
                        .setStateMachine(machine)
                        .setProperties(RatisSettings.of(config, isAlone(members, self)))
                        .setParameters(parameters)
                        .setThreadGroup(new RatisThreadGroup(context.failure()))
                        // Formats the storage if it does not exist.
                        .setOption(RaftStorage.StartupOption.RECOVER)
                        .build();
        try {
            server.start();
            return new RaftNode(server, server.getDivision(groupId), link);
        } catch (IOException | RuntimeException failed) {
            try {
                server.close();
            } catch (IOException alsoFailed) {
                failed.addSuppressed(alsoFailed);
            }
            throw failed;
        }
    }

    private static boolean isAlone(List<RaftPeer> members, RaftPeerId self) {
        return members.stream().allMatch(peer -> peer.getId().equals(self));
    }

    RaftServer server() {
        return server;
    }

    RaftServer.Division division() {
        return division;
    }

    RaftLink link() {
        return link;
    }

    EntryAppender log() {
        return log;
    }

    RaftPeerId id() {
        return division.getId();
    }

    @Nullable RaftPeerId leader() {
        return division.getInfo().getLeaderId();
    }

    /// Returns true if this node is the leader and has applied all entries that earlier leaders
    /// committed.
    boolean isReadyLeader() {
        return division.getInfo().isLeader() && division.getInfo().isLeaderReady();
    }

    /// Blocks while Ratis holds its lock, as it does to write the term, a vote or a snapshot.
    Sample sample(long appliedIndex, boolean hasCommands) {
        long term;
        RaftPeerId leader;
        synchronized (division) {
            term = division.getInfo().getCurrentTerm();
            leader = leader();
        }
        var raftLog = division.getRaftLog();
        try {
            return new Sample(
                    term,
                    leader == null ? LeadershipNotifier.NO_LEADER : PeerIds.nodeId(leader),
                    leader != null && !leader.equals(id()),
                    raftLog.getNextIndex() - 1,
                    raftLog.getFlushIndex(),
                    raftLog.getLastCommittedIndex(),
                    appliedIndex,
                    hasCommands);
        } catch (IllegalStateException logClosed) {
            return Sample.NOT_RUNNING;
        }
    }

    /// Returns true if the membership is joint, or not known to be committed.
    boolean isChangingMembers() {
        var membership = division.getRaftConf();
        return !membership.getPreviousPeers().isEmpty()
                || membership.getLogEntryIndex() > division.getRaftLog().getLastCommittedIndex();
    }

    /// On the leader: returns the last index that `member` is known to have synced.
    long syncedIndex(RaftPeerId member) {
        if (member.equals(id())) {
            return division.getRaftLog().getFlushIndex();
        }
        var follower = link.follower(member);
        return follower == null ? RaftLog.INVALID_LOG_INDEX : follower.getMatchIndex();
    }

    /// On the leader: returns true if `member` has accepted entries, and has responded within the
    /// longest election timeout.
    boolean isResponding(RaftPeerId member) {
        var follower = link.follower(member);
        return follower != null
                && follower.getMatchIndex() >= RaftLog.LEAST_VALID_LOG_INDEX
                && follower.getLastRpcResponseTime().elapsedTimeMs()
                        < link.timeouts().electionMsMax();
    }

    /// Makes the leader treat a member as caught up. Ratis does that only for a node that was added
    /// as a voter. Any other stays in its initial state, even after a promotion, and loses its
    /// appender when the addition of another node fails. Ratis has no public method for this.
    void markCaughtUp(RaftPeerId member) {
        var follower = link.follower(member);
        if (follower != null) {
            RatisInternals.markCaughtUp(follower);
        }
    }

    /// Makes this node a follower if it is the leader. The voters then elect another.
    void stepDown() {
        var request =
                new TransferLeadershipRequest(
                        ClientId.randomId(),
                        id(),
                        division.getMemberId().getGroupId(),
                        CallId.getAndIncrement(),
                        null,
                        link.timeouts().electionMsMax());
        try {
            var _ = server.transferLeadershipAsync(request);
        } catch (IOException closed) {
            // A server that has stopped is not the leader.
        }
    }

    void close() throws IOException {
        // A closing server would reject requests from other nodes anyway, and log each one.
        link.stopServing(server);
        var failed = new AtomicReference<@Nullable IOException>();
        var closer =
                Thread.ofPlatform()
                        .name("quorum-close")
                        .daemon(true)
                        .start(() -> {
                            try {
                                server.close();
                            } catch (IOException failure) {
                                failed.set(failure);
                            }
                        });
        try {
            while (!closer.join(WAKE_INTERVAL)) {
                RatisThreads.wakeLogWriter(division);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (failed.get() != null) {
            throw failed.get();
        }
    }
}
