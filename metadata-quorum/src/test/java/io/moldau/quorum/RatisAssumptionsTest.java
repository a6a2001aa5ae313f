package io.moldau.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.quorum.common.LeadershipNotifier;
import io.moldau.quorum.common.PeerIds;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.ratis.RatisThreads;
import io.moldau.quorum.replication.RaftLink;
import io.moldau.quorum.replication.RaftTransport;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.storage.SnapshotManager;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What Moldau assumes about Ratis beyond its API. If a test fails after an upgrade of Ratis, see
/// `docs/internals/decisions/0031-ratis-internals.md`.
@Timeout(60)
class RatisAssumptionsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(31, 31));

    @TempDir static Path directory;
    private static RaftServer server;
    private static RaftServer.Division division;

    private static RaftPeer peer(int id) {
        return RaftPeer.newBuilder().setId(PeerIds.of(id, new Uuid(id, id))).build();
    }

    @BeforeAll
    static void startVoterThatNeverStartsAnElection() throws IOException {
        var properties = TestRatisSettings.withoutElections(QuorumConfig.of(directory, 1));
        var parameters = new Parameters();
        var link = new RaftLink(QuorumConfig.Timeouts.DEFAULTS, () -> 0, new LeadershipNotifier());
        parameters.put(RaftTransport.LINK, link, RaftLink.class);
        server =
                RaftServer.newBuilder()
                        .setServerId(peer(1).getId())
                        .setGroup(RaftGroup.valueOf(GROUP, peer(1), peer(2)))
                        .setStateMachine(new BaseStateMachine())
                        .setProperties(properties)
                        .setParameters(parameters)
                        .build();
        server.start();
        division = server.getDivision(GROUP);
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
    }

    @Test
    void onlyAnInternalMethodMarksAFollowerAsCaughtUp() throws ReflectiveOperationException {
        var follower = Class.forName("org.apache.ratis.server.impl.FollowerInfoImpl");

        assertThat(follower.getDeclaredMethod("catchUp").trySetAccessible()).isTrue();
        assertThat(FollowerInfo.class.getMethods())
                .extracting(Method::getName)
                .noneMatch(name -> name.matches("(?i).*(catch|caught)Up.*"));
    }

    @Test
    void divisionAcceptsClientRequests() {
        assertThat(division).isInstanceOf(RaftClientAsynchronousProtocol.class);
    }

    @Test
    void idleLogWriterIsFoundByItsNameAndWaitsWithATimeout() {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(RatisThreads.logWriters(division))
                                .extracting(Thread::getState)
                                .contains(Thread.State.TIMED_WAITING));
    }

    @Test
    void voteIsDecidedUnderTheMonitorOfTheDivisionAndStoredInRaftMeta() throws Exception {
        var header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(peer(2).getId().toByteString())
                        .setReplyId(peer(1).getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP));
        var request =
                RequestVoteRequestProto.newBuilder()
                        .setServerRequest(header)
                        .setCandidateTerm(7)
                        .build();
        var vote = new FutureTask<>(() -> server.requestVote(request));

        synchronized (division) {
            long owner = Thread.currentThread().threadId();
            long voter = Thread.ofPlatform().daemon().start(vote).threadId();
            var threads = ManagementFactory.getThreadMXBean();
            await().atMost(TIMEOUT)
                    .until(() -> threads.getThreadInfo(voter).getLockOwnerId() == owner);
            assertThat(division.getInfo().getCurrentTerm()).isZero();
        }

        assertThat(vote.get().getServerReply().getSuccess()).isTrue();
        assertThat(directory.resolve(GROUP.getUuid() + "/current/raft-meta"))
                .content()
                .contains("term=7", "votedFor=2@");
    }

    @Test
    void snapshotsAreInTheDirectoriesThatRecoveryReads() throws ReflectiveOperationException {
        var group = directory.resolve(GROUP.getUuid().toString());
        var storage = division.getRaftStorage().getStorageDir();
        var suffixOfReplaced = SnapshotManager.class.getDeclaredField("TMP");
        suffixOfReplaced.setAccessible(true);

        assertThat(storage.getStateMachineDir().toPath()).isEqualTo(group.resolve("sm"));
        assertThat(storage.getTmpDir().toPath()).isEqualTo(group.resolve("tmp"));
        assertThat(suffixOfReplaced.get(null)).isEqualTo(".tmp");
    }

    @Test
    void metricsAreReplaced() {
        assertThat(MetricRegistries.global()).isInstanceOf(QuietMetrics.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server/impl/TransferLeadership",
                "server/raftlog/segmented/SegmentedRaftLogWorker"
            })
    void classWhoseLoggerIsLimitedExists(String name) {
        assertThat(RaftServer.class.getResource("/org/apache/ratis/" + name + ".class"))
                .isNotNull();
    }
}
