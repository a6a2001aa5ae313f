package io.moldau.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.quorum.common.LeadershipNotifier;
import io.moldau.quorum.common.PeerIds;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.replication.RaftLink;
import io.moldau.quorum.replication.RaftTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ObserverPromotionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));
    private static final Executor DAEMONS = task -> Thread.ofPlatform().daemon().start(task);

    private final RaftPeer leader = peer(1, RaftPeerRole.FOLLOWER);
    private final RaftPeer observer = peer(2, RaftPeerRole.LISTENER);

    private final RaftLink link =
            new RaftLink(QuorumConfig.Timeouts.DEFAULTS, () -> 0, new LeadershipNotifier());

    @TempDir Path temp;

    private static RaftPeer peer(int nodeId, RaftPeerRole role) {
        return RaftPeer.newBuilder()
                .setId(PeerIds.of(nodeId, new Uuid(nodeId, nodeId)))
                .setStartupRole(role)
                .build();
    }

    private RaftServer startObserver() throws IOException {
        var parameters = new Parameters();
        parameters.put(RaftTransport.LINK, link, RaftLink.class);
        var server =
                RaftServer.newBuilder()
                        .setServerId(observer.getId())
                        .setGroup(RaftGroup.valueOf(GROUP, leader, observer))
                        .setStateMachine(new BaseStateMachine())
                        .setProperties(RatisSettings.of(QuorumConfig.of(temp, 2), false))
                        .setParameters(parameters)
                        .build();
        server.start();
        return server;
    }

    /// The append with which a leader promotes the observer to a voter.
    private AppendEntriesRequestProto promotion() {
        var voters = List.of(leader, peer(2, RaftPeerRole.FOLLOWER));
        var membership =
                RaftConfigurationProto.newBuilder()
                        .addAllPeers(ProtoUtils.toRaftPeerProtos(voters));
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(
                        RaftRpcRequestProto.newBuilder()
                                .setRequestorId(leader.getId().toByteString())
                                .setReplyId(observer.getId().toByteString())
                                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP)))
                .setLeaderTerm(1)
                .addEntries(
                        LogEntryProto.newBuilder()
                                .setTerm(1)
                                .setIndex(0)
                                .setConfigurationEntry(membership))
                .build();
    }

    /// The candidate has a promotion that was never committed, so it needs the observer's vote. No
    /// voter can win, because the observer has an entry of a later term.
    @Test
    void anObserverThatRejectsAnOlderLogBecomesACandidate() throws IOException {
        try (var server = startObserver()) {
            // given
            var division = server.getDivision(GROUP);
            var append = promotion().toBuilder().setLeaderTerm(3).setLeaderCommit(0);
            append.getEntriesBuilder(0)
                    .setTerm(3)
                    .getConfigurationEntryBuilder()
                    .removePeers(1)
                    .addListeners(observer.getRaftPeerProto());
            server.appendEntries(append.build());
            var request =
                    RequestVoteRequestProto.newBuilder()
                            .setServerRequest(append.getServerRequest())
                            .setCandidateLastEntry(TermIndex.valueOf(2, 5).toProto())
                            .setPreVote(true)
                            .build();

            // when
            await().atMost(TIMEOUT.multipliedBy(3))
                    .until(() ->
                            !link.votes().handle(division, request).getServerReply().getSuccess()
                                    && division.getInfo().getLeaderId() == null);

            // then
            assertThat(division.getInfo().getCurrentTerm()).isEqualTo(3);
        }
    }

    @Test
    void anObserverIgnoresALeaderThatTellsItToStop() throws IOException {
        try (var _ = startObserver()) {
            link.onCaughtUp();

            assertThat(link.stopsIfRemoved()).isFalse();
        }
    }

    /// Regression test: in a chaos run, a node that rejoined after losing its disk stopped
    /// replicating when it was promoted to a voter.
    @Test
    void promotesAnObserverWhileItsElectionTimerWaitsForTheLock() throws Exception {
        // given
        var server = startObserver();
        var division = server.getDivision(GROUP);

        // when
        var reply =
                CompletableFuture.supplyAsync(() -> promoteUnderLock(server, division), DAEMONS);

        // then
        assertThat(reply).succeedsWithin(TIMEOUT).isEqualTo(AppendResult.SUCCESS);
        assertThat(division.getInfo().isFollower()).isTrue();
        server.close();
    }

    /// Ratis holds the division's lock during each append, so the election timer thread blocks on
    /// it.
    private AppendResult promoteUnderLock(RaftServer server, RaftServer.Division division) {
        CompletableFuture<AppendEntriesReplyProto> reply;
        synchronized (division) {
            var timerThreadName = division.getMemberId() + "-FollowerState";
            await().atMost(TIMEOUT)
                    .until(() ->
                            Thread.getAllStackTraces().keySet().stream()
                                    .filter(thread -> thread.getName().equals(timerThreadName))
                                    .allMatch(thread -> thread.getState() == Thread.State.BLOCKED));
            try {
                reply = server.appendEntriesAsync(promotion());
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        return reply.join().getResult();
    }
}
