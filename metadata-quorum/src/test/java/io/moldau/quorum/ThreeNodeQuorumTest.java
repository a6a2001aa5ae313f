package io.moldau.quorum;

import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static io.moldau.quorum.TestCluster.TIMEOUT;
import static io.moldau.quorum.TestCluster.commit;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ElectLeaders;
import io.moldau.metadata.MetadataCommand.ElectionType;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Outcome.NodeRegistered;
import io.moldau.metadata.Outcome.TopicPlaced;
import io.moldau.peer.PeerTestCertificates;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.replication.QuorumStream;
import io.moldau.quorum.replication.RaftService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(90)
class ThreeNodeQuorumTest {
    /// No election starts by itself before a test times out.
    private static final QuorumConfig.Timeouts LONG_TIMEOUTS =
            new QuorumConfig.Timeouts(600_000, 600_000);

    @TempDir Path temp;

    @Test
    void commitsCommandsFromAnyNodeAndEachReadsItsOwnWrites() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            var leader = cluster.leader();
            var follower = cluster.follower();

            assertThat(submitAndWait(leader, node(1, 1, null))).isEqualTo(new NodeRegistered(1));
            var placed = submitAndWait(follower, topic("t", 1, 3, 1));

            assertThat(placed).isEqualTo(new TopicPlaced(follower.quorum().image().topic("t")));
            submitAndWait(follower, commit("g", 0, 42));
            assertThat(follower.quorum().offsets().get("g", "t", 0).offset()).isEqualTo(42);
            for (var each : cluster.running()) {
                each.quorum().readBarrier().orTimeout(30, TimeUnit.SECONDS).join();
                assertThat(each.quorum().image().topic("t")).isNotNull();
                assertThat(each.quorum().leaderId()).hasValue(leader.id);
                assertThat(each.quorum().image().controllerId()).isEqualTo(leader.id);
                assertThat(each.quorum().isLeader()).isEqualTo(each == leader);
            }
        }
    }

    /// Heartbeats are sent twice a second.
    @Test
    void sendsTheCommitIndexWithoutWaitingForTheNextHeartbeat() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            var follower = cluster.follower();
            submitAndWait(follower, node(1, 1, null));
            submitAndWait(follower, topic("t", 1, 3, 1));
            int late = 0;
            for (int offset = 1; offset <= 200; offset++) {
                long startNanos = System.nanoTime();
                submitAndWait(follower, commit("g", 0, offset));
                late += System.nanoTime() - startNanos > 400_000_000L ? 1 : 0;
            }
            assertThat(late).isLessThanOrEqualTo(4);
        }
    }

    /// A submitter has four batches in flight, and these contain one commit each.
    @Test
    void fencesNodesAndElectsLeadersBeforeTheCommitsThatAreWaiting() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            submitAndWait(cluster.leader(), node(1, 1, null));
            submitAndWait(cluster.leader(), topic("t", 1, 3, 1));
            cluster.running().forEach(node -> node.quorum().readBarrier().join());
            cluster.running().forEach(node -> node.disk.holdLog());
            var commits = new ArrayList<CompletableFuture<Outcome>>();
            var committedBefore = new ArrayList<CompletableFuture<Long>>();
            for (var node : cluster.running()) {
                var group = "g" + node.id;
                for (int offset = 1; offset <= 2000; offset++) {
                    commits.add(node.quorum().submit(commit(group, 0, offset)));
                }
                var own = List.copyOf(commits.subList(commits.size() - 2000, commits.size()));
                committedBefore.add(
                        node.quorum()
                                .urgentBarrier()
                                .thenApply(_ -> own.stream().filter(Future::isDone).count()));
                for (var command :
                        List.of(
                                new FenceNode(9, 1),
                                new ElectLeaders(ElectionType.PREFERRED, null))) {
                    committedBefore.add(
                            node.quorum()
                                    .submit(command)
                                    .thenApply(_ -> own.stream().filter(Future::isDone).count()));
                }
            }

            cluster.running().forEach(node -> node.disk.release());

            assertThat(committedBefore)
                    .allSatisfy(count -> assertThat(count.join()).isLessThanOrEqualTo(4));
            assertThat(commits).allSatisfy(commit -> assertThat(commit).succeedsWithin(TIMEOUT));
            assertThat(cluster.leader().quorum().readBarrier()).succeedsWithin(TIMEOUT);
            assertThat(cluster.leader().quorum().offsets().get("g1", "t", 0).offset())
                    .isEqualTo(2000);
        }
    }

    @Test
    void losesNothingAcknowledgedWhenTheLeaderDies() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            submitAndWait(cluster.node(1), node(1, 1, null));
            submitAndWait(cluster.node(1), topic("t", 1, 3, 1));
            var leader = cluster.leader();
            var follower = cluster.follower();
            var kill = new CompletableFuture<Void>();
            var waiting = new ArrayList<CompletableFuture<Outcome>>();
            for (int offset = 1; offset <= 3000; offset++) {
                waiting.add(follower.quorum().submit(commit("g", 0, offset)));
                if (offset == 1500) {
                    kill = CompletableFuture.runAsync(leader::kill);
                }
            }
            CompletableFuture.allOf(waiting.toArray(CompletableFuture[]::new))
                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();

            kill.join();
            for (var each : cluster.running()) {
                each.quorum().readBarrier().orTimeout(30, TimeUnit.SECONDS).join();
                assertThat(each.quorum().offsets().get("g", "t", 0).offset()).isEqualTo(3000);
            }
            leader.restart();
            assertThat(leader.quorum().offsets().get("g", "t", 0).offset()).isEqualTo(3000);
        }
    }

    @Test
    void electsAnotherLeaderBeforeTheElectionTimeoutWhenForced() {
        try (var cluster = new TestCluster(temp).withTimeouts(LONG_TIMEOUTS).bootstrap(3)) {
            var follower = cluster.follower();
            submitAndWait(follower, node(1, 1, null));
            var leader = cluster.leader();
            leader.kill();

            follower.quorum().forceElection(leader.id).join();
            submitAndWait(follower, node(2, 1, null));

            assertThat(follower.quorum().isLeader()).isTrue();
        }
    }

    @Test
    void aForcedElectionDoesNotDeposeTheNewLeader() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            var failed = cluster.leader();
            failed.kill();
            var survivors = cluster.running();
            survivors.getFirst().quorum().forceElection(failed.id).join();
            var successor = cluster.leader();
            long term = successor.quorum().term();

            survivors.getLast().quorum().forceElection(failed.id).join();
            survivors.getFirst().quorum().forceElection(failed.id).join();

            submitAndWait(survivors.getLast(), node(1, 1, null));
            assertThat(successor.quorum().isLeader()).isTrue();
            assertThat(successor.quorum().term()).isEqualTo(term);
        }
    }

    @Test
    void theRemainingVotersAgreeOnTheElectionOrder() {
        try (var cluster = new TestCluster(temp).withTimeouts(LONG_TIMEOUTS).bootstrap(3)) {
            var failed = cluster.leader();
            submitAndWait(failed, node(1, 1, null));
            long index = failed.quorum().readBarrier().join();
            cluster.running().forEach(each -> each.quorum().applied(index).join());
            failed.kill();

            var delays =
                    cluster.running().stream()
                            .map(each ->
                                    each.quorum().electionDelayMs(failed.id).join().orElseThrow())
                            .toList();

            assertThat(delays)
                    .containsExactly(
                            0L, ElectionOrder.DELAY_PER_RANK_MS + ElectionOrder.TIE_BREAK_MS);
        }
    }

    @Test
    void replicatesOverMutualTls() throws Exception {
        var tls = Optional.of(PeerTestCertificates.createIn(temp.resolve("certificates")));
        try (var cluster = new TestCluster(temp, tls, 20_000).bootstrap(3)) {
            submitAndWait(cluster.follower(), node(1, 1, null));

            assertThat(cluster.leader().quorum().status().voters()).hasSize(3);
        }
    }

    @Test
    void reportsItsVotersAndTheirLogEndOffsets() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            submitAndWait(cluster.node(1), node(1, 1, null));
            var leader = cluster.leader();

            var status = leader.quorum().status();
            assertThat(status.leaderId()).isEqualTo(leader.id);
            assertThat(status.voters())
                    .extracting(QuorumStatus.Replica::id)
                    .containsExactlyInAnyOrder(1, 2, 3);
            for (var voter : status.voters()) {
                assertThat(voter.directoryId())
                        .isEqualTo(cluster.node(voter.id()).member().directoryId());
                assertThat(voter.logEndOffset()).isPositive();
                assertThat(voter.lastFetchTimestampMs())
                        .isGreaterThan(System.currentTimeMillis() - 10_000);
            }
        }
    }

    @Test
    void notifiesAListenerOfTheCurrentAndTheNextLeader() {
        try (var cluster = new TestCluster(temp).withTimeouts(LONG_TIMEOUTS).bootstrap(3)) {
            var follower = cluster.follower();
            var leader = cluster.leader();
            var leaders = new LinkedBlockingQueue<Integer>();
            follower.quorum()
                    .onLeaderChanged((_, nodeId, isLocalLeader) ->
                            leaders.add(isLocalLeader ? -nodeId : nodeId));
            await().atMost(TIMEOUT).until(() -> leaders.contains(leader.id));

            leader.kill();
            follower.quorum().forceElection(leader.id).join();

            await().atMost(TIMEOUT).until(() -> leaders.contains(-follower.id));
            assertThat(follower.quorum().isLeader()).isTrue();
        }
    }

    /// Classic bug 20: a failed disk must stop the node instead of leaving it unresponsive.
    @Test
    void reportsAFailureOnAFollowerThatCannotWriteItsLog() throws Exception {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            submitAndWait(cluster.node(1), node(1, 1, null));
            var follower = cluster.follower();
            var failure = new CompletableFuture<String>();
            follower.quorum().onFailure(failure::complete);
            Files.delete(CrashFiles.file(follower.dir, "log_inprogress"));

            // Write more than one segment, so that rolling the deleted open segment fails.
            var leader = cluster.leader();
            for (int i = 0; i < 6; i++) {
                submitAndWait(leader, group("g" + i));
            }

            assertThat(failure).succeedsWithin(TIMEOUT).asString().contains("metadata");
            submitAndWait(leader, node(1, 2, null));
        }
    }

    /// A leader's threads fail on the log that Ratis has closed after a write error.
    @Test
    void printsNoStackTraceOfRatisAfterItHasReportedAFailure() throws InterruptedException {
        try (var cluster = new TestCluster(temp).bootstrap(1)) {
            var quorum = cluster.leader().quorum();
            var group = new ReplicaSampler(quorum).node().division().getThreadGroup();
            var uncaught = new LinkedBlockingQueue<String>();
            var previous = Thread.getDefaultUncaughtExceptionHandler();
            Thread.setDefaultUncaughtExceptionHandler(
                    (_, thrown) -> uncaught.add(String.valueOf(thrown.getMessage())));
            try {
                throwOnAThreadOf(group, "before the failure");
                quorum.fail("the disk has failed");
                throwOnAThreadOf(group, "after the failure");
            } finally {
                Thread.setDefaultUncaughtExceptionHandler(previous);
            }

            assertThat(uncaught).contains("before the failure").doesNotContain("after the failure");
        }
    }

    private static void throwOnAThreadOf(ThreadGroup group, String message)
            throws InterruptedException {
        Thread.ofPlatform()
                .group(group)
                .start(() -> {
                    throw new IllegalStateException(message);
                })
                .join();
    }

    @Test
    void votesAgainOnlyInALaterTermWhenItsVoteIsLost() throws Exception {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            var voter = cluster.follower();
            submitAndWait(voter, node(1, 1, null));
            long votedIn = voter.quorum().term();
            voter.kill();
            Files.writeString(CrashFiles.voteOf(voter.dir), "");

            voter.restart();

            assertThat(submitAndWait(voter, node(2, 1, null))).isEqualTo(new NodeRegistered(2));
            assertThat(voter.quorum().term()).isGreaterThan(votedIn + 100);
        }
    }

    /// A follower that is starting Ratis behaves like this, and may still accept unary appends.
    @Test
    void backsOffWhenAFollowerRejectsTheStream() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            // given
            var opened = new AtomicInteger();
            for (var node : cluster.running()) {
                node.server()
                        .serveQuorumFrames(
                                RaftService.SERVICE,
                                () -> {
                                    opened.incrementAndGet();
                                    return new QuorumStream(
                                            node.server().eventLoop(), new Rejecting());
                                });
            }

            // when
            long startNanos = System.nanoTime();
            cluster.leader().quorum().transferLeadership().join();
            for (int number = 1; number <= 20; number++) {
                submitAndWait(cluster.node(1), topic("t" + number, number, 1, 1));
            }

            // then
            long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            assertThat(opened.get()).isLessThanOrEqualTo((int) (2 * (elapsedMs / 100 + 2)));
        }
    }

    private static final class Rejecting implements QuorumStream.Receiver {
        @Override
        public void onMessage(
                QuorumStream.MessageType type,
                long number,
                org.apache.ratis.thirdparty.com.google.protobuf.ByteString body)
                throws IOException {
            throw new IOException("rejected");
        }

        @Override
        public void onClosed(String reason) {}
    }

    @Test
    void transfersLeadershipBeforeItStops() {
        try (var cluster = new TestCluster(temp).withTimeouts(LONG_TIMEOUTS).bootstrap(3)) {
            var leader = cluster.leader();
            long term = leader.quorum().term();
            // A successor that has the whole log is asked at once.
            submitAndWait(leader, node(2, 1, null));

            leader.quorum().transferLeadership().join();

            await().atMost(TIMEOUT).until(() -> cluster.leader() != leader);
            assertThat(cluster.leader().quorum().term()).isEqualTo(term + 1);
            submitAndWait(leader, node(1, 1, null));
        }
    }

    private static MetadataCommand group(String name) {
        var member =
                new GroupImage.Member(
                        "m",
                        null,
                        "c",
                        "/127.0.0.1",
                        1,
                        1,
                        ByteString.copyFrom(new byte[1_500_000]),
                        ByteString.EMPTY);
        return new SaveGroup(
                new GroupImage(name, 1, "consumer", "range", "m", 0, List.of(member)), -1);
    }
}
