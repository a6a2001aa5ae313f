package io.moldau.quorum;

import static io.moldau.quorum.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.quorum.common.LeadershipNotifier;
import io.moldau.quorum.common.PeerIds;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.durability.RaftStorageSync;
import io.moldau.quorum.ratis.RatisThreads;
import io.moldau.quorum.replication.RaftLink;
import io.moldau.quorum.replication.RaftTransport;
import io.moldau.quorum.snapshot.SnapshotStorage;
import io.moldau.testing.LiveFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// One real Ratis follower, which has synced the entries 0 to 5 of term 1. The test sends the
/// messages of its leaders.
@Timeout(60)
class FollowerSyncTest {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));
    private static final RaftPeer LEADER = peer(1);
    private static final RaftPeer FOLLOWER = peer(2);
    private static final ByteString SNAPSHOT = ByteString.copyFromUtf8("the state");
    private static final ClientId CLIENT = ClientId.randomId();

    /// The point after which Ratis has put the entries of an append into its log.
    private static final String LOG_SYNC = "RaftServerImpl.appendEntries.logComplete";

    /// How long a wrong response is given to appear.
    private static final Duration OBSERVATION = Duration.ofMillis(100);

    @TempDir Path dir;
    private volatile long stalledMs;
    private final LeadershipNotifier leadership = new LeadershipNotifier();
    private final RaftLink link =
            new RaftLink(QuorumConfig.Timeouts.DEFAULTS, () -> stalledMs, leadership);
    private TestDisk disk;
    private RaftStorageSync storageSync;
    private RaftServer server;
    private RaftServer.Division division;
    private RaftLog log;

    /// Has no state besides its last applied entry.
    private final class Machine extends BaseStateMachine {
        private final SnapshotStorage storage = new SnapshotStorage(() -> {});

        @Override
        public void initialize(RaftServer started, RaftGroupId group, RaftStorage raftStorage)
                throws IOException {
            super.initialize(started, group, raftStorage);
            getLifeCycle().startAndTransition(() -> storage.init(raftStorage), IOException.class);
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return storage;
        }

        @Override
        public CompletableFuture<Void> flush(long logIndex) {
            try {
                storageSync.beforeLogSync();
                return CompletableFuture.completedFuture(null);
            } catch (IOException failed) {
                return CompletableFuture.failedFuture(failed);
            }
        }

        @Override
        public void pause() {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }

        @Override
        public void reinitialize() {
            setLastAppliedTermIndex(storage.loadLatestSnapshot().getTermIndex());
            getLifeCycle().startAndTransition(() -> {});
        }
    }

    @BeforeEach
    void startFollower() throws IOException {
        disk = new TestDisk(dir);
        storageSync = new RaftStorageSync(dir.resolve(GROUP.getUuid() + "/current"), disk);
        link.syncWith(storageSync);
        var parameters = new Parameters();
        parameters.put(RaftTransport.LINK, link, RaftLink.class);
        server =
                RaftServer.newBuilder()
                        .setServerId(FOLLOWER.getId())
                        .setGroup(RaftGroup.valueOf(GROUP, LEADER, FOLLOWER))
                        .setStateMachine(new Machine())
                        .setProperties(TestRatisSettings.withoutElections(QuorumConfig.of(dir, 2)))
                        .setParameters(parameters)
                        .build();
        server.start();
        division = server.getDivision(GROUP);
        log = division.getRaftLog();
        assertSucceeds(send(entries(1, 0, 5)));
    }

    @AfterEach
    void stopFollower() throws IOException {
        disk.release();
        var closed = CompletableFuture.runAsync(division::close, Thread::startVirtualThread);
        waitUntil(() -> {
            RatisThreads.wakeLogWriter(division);
            return closed.isDone();
        });
        server.close();
        storageSync.close();
    }

    @Test
    void acknowledgesARepeatedAppendOnlyAfterItsSync() throws IOException {
        disk.holdLog();
        var _ = send(after(1, 5, entries(1, 6, 7)));

        var repeated = send(after(1, 5, entries(1, 6, 7)));

        assertHeldBack(repeated);
        disk.release();
        assertSucceeds(repeated);
    }

    /// Ratis runs a task for each append that a sync completes.
    @Test
    void aBurstOfAppendsStartsOnlyAFewThreads() throws IOException {
        disk.holdLog();
        var responses = new ArrayList<CompletableFuture<AppendEntriesReplyProto>>();
        for (int index = 6; index < 200; index++) {
            responses.add(send(after(1, index - 1, entries(1, index, index))));
        }

        disk.release();

        responses.forEach(response -> assertSucceeds(response));
        assertThat(Thread.getAllStackTraces().keySet().stream().map(Thread::getName).distinct())
                .filteredOn(name -> name.startsWith(FOLLOWER.getId() + "-server-thread"))
                .hasSizeBetween(1, RatisSettings.SERVER_THREADS);
    }

    @Test
    void rejectsEveryRequestOfALeaderThatWouldReplaceACommittedEntry() throws IOException {
        assertSucceeds(send(after(1, 5, request(1)).setLeaderCommit(4)));

        assertThatThrownBy(() -> send(after(1, 3, entries(2, 4, 6))).join())
                .hasMessageContaining("has diverged");

        assertThatThrownBy(() -> send(after(1, 3, request(2))).join())
                .hasMessageContaining("has diverged");
        assertThat(division.getInfo().getCurrentTerm()).isOne();
        assertSucceeds(send(after(1, 4, entries(3, 5, 6))));
    }

    @Test
    void rejectsASnapshotThatContradictsACommittedEntry() throws IOException {
        assertSucceeds(send(after(1, 5, request(1)).setLeaderCommit(4)));

        assertThatThrownBy(() -> link.receiveSnapshot(snapshot(2, 3).build()))
                .hasMessageContaining("has diverged");
    }

    @Test
    void rejectsASecondLeaderOfOneTerm() {
        var second = after(1, 5, request(1));
        second.getServerRequestBuilder().setRequestorId(peer(3).getId().toByteString());

        assertThatThrownBy(() -> send(second).join()).hasMessageContaining("second leader");
    }

    @Test
    void acknowledgesTheUnsyncedEntriesThatANewLeaderRepeatsOnlyAfterTheirSync()
            throws IOException {
        disk.holdLog();
        var _ = send(after(1, 5, entries(1, 6, 7)));

        var repeated = send(after(1, 5, entries(1, 6, 6)).setLeaderTerm(2));

        assertHeldBack(repeated);
        disk.release();
        assertSucceeds(repeated);
    }

    @Test
    void acknowledgesAnEntryThatReplacesASyncedOneOnlyAfterItsSync() throws IOException {
        blockTheLogWriter();
        var replacing = send(after(1, 1, entries(2, 2, 2)));
        var _ = send(after(2, 2, entries(2, 3, 3)));

        disk.allowOneLogSync();

        waitUntil(() -> log.getFlushIndex() == 1 && disk.isHoldingASync());
        assertHeldBack(replacing);
        disk.release();
        assertSucceeds(replacing);
    }

    @Test
    void neitherAcknowledgesNorCommitsNorRequestsVotesBeforeATruncation() throws IOException {
        blockTheLogWriter();
        var _ = send(after(1, 1, entries(2, 2, 3)));

        var repeated = send(after(1, 1, entries(2, 2, 3)).setLeaderCommit(3));
        assertSucceeds(send(after(2, 3, request(2)).setLeaderCommit(3)));

        assertHeldBack(repeated);
        assertThat(log.getLastCommittedIndex()).isLessThan(2);
        assertThatThrownBy(() ->
                        link.beforeRequestingVote(RequestVoteRequestProto.getDefaultInstance()))
                .hasMessageContaining("waiting for a sync");
    }

    @Test
    void rejectsAnAppendWhoseTermHasEndedBeforeItsSync() throws IOException {
        disk.holdLog();
        var append = send(after(1, 5, entries(1, 6, 6)));
        voteInTerm(2);

        disk.release();

        assertThat(append.join().getResult()).isEqualTo(AppendResult.NOT_LEADER);
        assertThat(append.join().getTerm()).isEqualTo(2);
    }

    @Test
    void reportsNoCommitIndexBeyondItsSyncedEntries() throws IOException {
        blockTheLogWriter();

        var heartbeat = send(after(1, 6, request(2)).setLeaderCommit(6));

        assertThat(heartbeat.join().getFollowerCommit()).isEqualTo(5);
    }

    /// The vote has read the log before the append, and raises the term after the sync.
    @Test
    void holdsBackAResponseWhileAVoteIsDecided() throws Exception {
        var voteHasStarted = new CompletableFuture<Void>();
        var isInLog = new CompletableFuture<Void>();
        CodeInjectionForTesting.put(
                LOG_SYNC,
                (_, _, _) -> {
                    isInLog.complete(null);
                    voteHasStarted.join();
                    return true;
                });
        var sending = new FutureTask<>(() -> send(after(1, 5, entries(1, 6, 6))).join());
        try {
            Thread.ofPlatform().daemon().start(sending);
            isInLog.join();
            synchronized (server.getDivision(GROUP)) {
                voteHasStarted.complete(null);
                waitUntil(() -> log.getFlushIndex() == 6);
                assertThatThrownBy(() -> sending.get(OBSERVATION.toMillis(), TimeUnit.MILLISECONDS))
                        .isInstanceOf(TimeoutException.class);
                voteInTerm(2);
            }
        } finally {
            CodeInjectionForTesting.remove(LOG_SYNC);
        }

        assertThat(sending.get().getResult()).isEqualTo(AppendResult.NOT_LEADER);
    }

    @Test
    void acknowledgesOnAStreamOnlyAfterTheSync() {
        try (var leader = new TestLeaderStream(link, after(1, 5, request(1)).build())) {
            disk.holdLog();

            leader.send(entries(1, 6, 6).getEntries(0));

            assertHeldBack(leader.synced());
            disk.release();
            assertThat(leader.synced()).succeedsWithin(TIMEOUT).isEqualTo(6L);
        }
    }

    @Test
    void acknowledgesNothingOnAStreamWhoseTermHasEndedBeforeTheSync() throws IOException {
        try (var leader = new TestLeaderStream(link, after(1, 5, request(1)).build())) {
            disk.holdLog();
            leader.send(entries(1, 6, 6).getEntries(0));
            waitUntil(disk::isHoldingASync);
            voteInTerm(2);

            disk.release();

            assertThat(leader.closed()).succeedsWithin(TIMEOUT);
            assertThat(leader.synced()).isNotDone();
        }
    }

    @Test
    void rejectsAHeartbeatOnAStreamWhoseTermHasEnded() throws IOException {
        var first = after(1, 5, request(1)).build();
        try (var leader = new TestLeaderStream(link, first)) {
            leader.sendHeartbeat();
            waitUntil(() -> leader.heartbeats() == 2);
            assertSucceeds(send(after(1, 5, request(2))));

            leader.sendHeartbeat();

            assertThat(leader.closed()).succeedsWithin(TIMEOUT);
            assertThat(leader.heartbeats()).isEqualTo(2);
        }
    }

    @Test
    void commitsTheEntriesThatItHasAcknowledgedOnAStream() {
        try (var leader = new TestLeaderStream(link, after(1, 5, request(1)).build())) {
            leader.send(entries(1, 6, 6).getEntries(0));

            leader.commit(leader.synced().join());

            waitUntil(() -> division.getInfo().getLastAppliedIndex() == 6);
        }
    }

    /// The leader's last entry has the same index as the follower's, but another term.
    @Test
    void commitsNoEntryOfAnotherLeaderOnAStream() throws IOException {
        voteInTerm(2);
        try (var leader = new TestLeaderStream(link, after(2, 5, request(2)).build())) {
            leader.commit(5);

            assertThat(leader.closed()).succeedsWithin(TIMEOUT);
            assertThat(log.getLastCommittedIndex()).isLessThan(5);
        }
    }

    /// The test holds the lock as Ratis does when it steps down or starts an election.
    @Test
    void learnsOfTheLeaderWhileRatisWritesTheTermOnItsOwnThread() throws IOException {
        voteInTerm(2);
        var knownLeader = new CompletableFuture<Integer>();
        leadership.listen((_, leaderId, _) -> knownLeader.complete(leaderId));
        var heartbeat =
                new FutureTask<>(() -> link.appendWhenPossible(link.serving(), request(2).build()));

        synchronized (link.serving().server().getDivision(GROUP)) {
            stalledMs = 1_000;
            Thread.ofPlatform().daemon().start(heartbeat);

            assertThat(knownLeader).succeedsWithin(TIMEOUT).isEqualTo(1);
        }
        assertThat(heartbeat).succeedsWithin(TIMEOUT);
    }

    /// The thread is the event loop of the inter-node port, and the lock is that of the whole log.
    @Test
    void blocksNoThreadWhileManyEntriesWaitForTheDisk() throws Exception {
        blockTheLogWriter();
        long last = 7 + RaftServerConfigKeys.Log.QUEUE_ELEMENT_LIMIT_DEFAULT;
        var sending = new FutureTask<>(() -> send(after(1, 6, entries(1, 7, last))));

        Thread.ofPlatform().daemon().start(sending);

        assertThat(sending).succeedsWithin(TIMEOUT);
        disk.release();
        assertSucceeds(sending.get());
    }

    @Test
    void keepsALogThatContainsTheSnapshot() throws IOException {
        var reply = link.receiveSnapshot(snapshot(1, 3).build());

        assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
        assertSucceeds(send(after(1, 5, entries(1, 6, 6))));
    }

    @Test
    void discardsALogThatConflictsWithTheSnapshot() throws IOException {
        var reply = link.receiveSnapshot(snapshot(2, 3).build());

        assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
        assertSucceeds(send(after(2, 3, entries(2, 4, 4))));
        assertThat(log.getStartIndex()).isEqualTo(4);
    }

    @Test
    void installsNoSnapshotWhileEntriesWaitForTheirSync() throws IOException {
        blockTheLogWriter();

        assertThatThrownBy(() -> link.receiveSnapshot(snapshot(1, 9).build()))
                .hasMessageContaining("waiting for a sync");
    }

    @Test
    void ignoresTheMembershipInTheSnapshotOfAFormerLeader() throws IOException {
        assertSucceeds(send(after(1, 5, entries(2, 6, 6))));
        var alone =
                RaftConfigurationProto.newBuilder()
                        .addAllPeers(ProtoUtils.toRaftPeerProtos(List.of(LEADER)));
        var request =
                snapshot(1, 3)
                        .setLastRaftConfigurationLogEntryProto(
                                LogEntryProto.newBuilder().setConfigurationEntry(alone));

        var reply = link.receiveSnapshot(request.build());

        assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.NOT_LEADER);
        assertThat(division.getRaftConf().getCurrentPeers()).hasSize(2);
    }

    @Test
    void keepsTheMembershipsOfALogThatContainsTheSnapshot() throws IOException {
        var alone =
                RaftConfigurationProto.newBuilder()
                        .addAllPeers(ProtoUtils.toRaftPeerProtos(List.of(LEADER)));
        var older = LogEntryProto.newBuilder().setIndex(2).setConfigurationEntry(alone);

        link.receiveSnapshot(snapshot(1, 3).setLastRaftConfigurationLogEntryProto(older).build());

        assertThat(division.getRaftConf().getCurrentPeers()).hasSize(2);
    }

    /// A restart installs any complete snapshot that it finds.
    @Test
    void syncsTheMembershipBeforeTheSnapshotIsComplete() throws IOException {
        var voters =
                RaftConfigurationProto.newBuilder()
                        .addAllPeers(
                                ProtoUtils.toRaftPeerProtos(List.of(LEADER, FOLLOWER, peer(3))));
        var membership = LogEntryProto.newBuilder().setIndex(8).setConfigurationEntry(voters);
        var atFirstSync = new CompletableFuture<TestDisk.Image>();
        disk.beforeEachSync(atFirstSync::complete);

        link.receiveSnapshot(
                snapshot(1, 9).setLastRaftConfigurationLogEntryProto(membership).build());

        assertThat(atFirstSync.join().files().keySet())
                .map(file -> file.getFileName().toString())
                .contains("raft-meta.conf")
                .doesNotContain("snapshot.1_9.md5");
    }

    @Test
    void keepsNoCopyOfACorruptSnapshot() throws IOException {
        var request = snapshot(1, 9);
        request.getSnapshotChunkBuilder()
                .getFileChunksBuilder(0)
                .setData(ByteString.copyFromUtf8("the stale"));

        assertThatThrownBy(() -> link.receiveSnapshot(request.build()))
                .hasMessageContaining("MD5 mismatch");
        assertThat(receivedFiles()).isEmpty();
    }

    @Test
    void keepsOnlyTheLastUnfinishedTransfer() throws IOException {
        for (int attempt = 0; attempt < 3; attempt++) {
            var request = snapshot(1, 9);
            request.getSnapshotChunkBuilder().setDone(false).getFileChunksBuilder(0).setDone(false);
            link.receiveSnapshot(request.build());
        }

        assertThat(receivedFiles()).hasSize(1);
    }

    private void voteInTerm(long term) throws IOException {
        server.requestVote(
                RequestVoteRequestProto.newBuilder()
                        .setServerRequest(header())
                        .setCandidateTerm(term)
                        .setCandidateLastEntry(TermIndex.valueOf(1, 6).toProto())
                        .build());
    }

    private List<Path> receivedFiles() throws IOException {
        return LiveFiles.list(dir.resolve(GROUP.getUuid() + "/tmp"));
    }

    /// Makes Ratis's log writer wait in the sync of entry 6, so that later writes are queued.
    private void blockTheLogWriter() throws IOException {
        disk.holdLog();
        var _ = send(after(1, 5, entries(1, 6, 6)));
        waitUntil(disk::isHoldingASync);
    }

    private CompletableFuture<AppendEntriesReplyProto> send(
            AppendEntriesRequestProto.Builder request) throws IOException {
        return link.serving().appends().append(request.build());
    }

    private static void assertSucceeds(CompletableFuture<AppendEntriesReplyProto> response) {
        assertThat(response.thenApply(AppendEntriesReplyProto::getResult))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(AppendResult.SUCCESS);
    }

    private static void assertHeldBack(CompletableFuture<?> response) {
        assertThat(response.copy()).failsWithin(OBSERVATION);
        assertThat(response).isNotDone();
    }

    private static void waitUntil(Callable<Boolean> condition) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(condition);
    }

    private static RaftPeer peer(int nodeId) {
        return RaftPeer.newBuilder().setId(PeerIds.of(nodeId, new Uuid(nodeId, nodeId))).build();
    }

    private static RaftRpcRequestProto.Builder header() {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(LEADER.getId().toByteString())
                .setReplyId(FOLLOWER.getId().toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP));
    }

    private static AppendEntriesRequestProto.Builder request(long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
    }

    private static AppendEntriesRequestProto.Builder entries(long term, long first, long last) {
        var request = request(term);
        for (long index = first; index <= last; index++) {
            var content =
                    StateMachineLogEntryProto.newBuilder()
                            .setClientId(CLIENT.toByteString())
                            .setCallId(term * 100 + index);
            request.addEntries(
                    LogEntryProto.newBuilder()
                            .setTerm(term)
                            .setIndex(index)
                            .setStateMachineLogEntry(content));
        }
        return request;
    }

    private static AppendEntriesRequestProto.Builder after(
            long term, long index, AppendEntriesRequestProto.Builder request) {
        return request.setPreviousLog(TermIndex.valueOf(term, index).toProto());
    }

    private static InstallSnapshotRequestProto.Builder snapshot(long term, long index) {
        var file =
                FileChunkProto.newBuilder()
                        .setFilename("sm/snapshot.%s_%s".formatted(term, index))
                        .setData(SNAPSHOT)
                        .setFileDigest(
                                ByteString.copyFrom(
                                        MD5FileUtil.newMD5().digest(SNAPSHOT.toByteArray())))
                        .setDone(true);
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(header())
                .setLeaderTerm(term)
                .setSnapshotChunk(
                        SnapshotChunkProto.newBuilder()
                                .setRequestId(UUID.randomUUID().toString())
                                .setTermIndex(TermIndex.valueOf(term, index).toProto())
                                .addFileChunks(file)
                                .setDone(true));
    }
}
