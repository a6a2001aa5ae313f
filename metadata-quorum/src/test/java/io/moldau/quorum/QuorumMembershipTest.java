package io.moldau.quorum;

import static io.moldau.metadata.Images.node;
import static io.moldau.metadata.Images.topic;
import static io.moldau.quorum.TestCluster.TIMEOUT;
import static io.moldau.quorum.TestCluster.submitAndWait;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.env.FreePorts;
import io.moldau.env.HostPort;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.quorum.TestCluster.Node;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumConfig.Group;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.common.QuorumUnavailableException;
import io.moldau.quorum.ratis.QuorumDirectory;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class QuorumMembershipTest {
    @TempDir Path temp;

    private static void awaitChange(CompletableFuture<?> change) {
        change.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    /// Classic bug 20, RATIS-1911: a joining node starts with an empty configuration.
    @Test
    void growsARunningSingleNodeQuorumToThreeVoters() {
        try (var cluster = new TestCluster(temp).standalone()) {
            var first = cluster.node(1);
            submitAndWait(first, node(1, 1, null));
            submitAndWait(first, topic("t", 1, 1, 1));

            first.open();
            cluster.join(cluster.addNode(2), true);
            cluster.join(cluster.addNode(3), true);

            assertThat(first.quorum().membership().voters())
                    .extracting(QuorumMember::nodeId)
                    .containsExactlyInAnyOrder(1, 2, 3);
            first.kill();
            cluster.node(2).quorum().forceElection(1).join();
            submitAndWait(cluster.node(3), topic("u", 2, 1, 1));
            assertThat(cluster.node(3).quorum().image().topic("t")).isNotNull();
            first.restart();
            assertThat(first.quorum().image().topic("u")).isNotNull();
        }
    }

    @Test
    void addsObserversThatJoinTogetherInFewerChanges() {
        try (var cluster = new TestCluster(temp).bootstrap(1)) {
            var leader = cluster.leader().quorum();
            var joiners = IntStream.rangeClosed(2, 7).mapToObj(cluster::addNode).toList();
            var members = joiners.stream().map(Node::member).toList();
            var started = startJoining(cluster, joiners);
            var sizes = new ArrayList<CompletableFuture<Integer>>();

            for (var member : members) {
                sizes.add(
                        leader.membership()
                                .add(member, false)
                                .thenApply(_ -> leader.membership().observers().size()));
            }

            sizes.forEach(QuorumMembershipTest::awaitChange);
            // The first change starts at once, and the others wait for it together.
            assertThat(sizes.stream().map(CompletableFuture::join).distinct())
                    .hasSizeLessThan(4)
                    .contains(joiners.size());
            awaitChange(started);
        }
    }

    @Test
    @Tag(Tier.FULL)
    void anUnreachableNodeDoesNotKeepOthersFromJoining() {
        try (var cluster = new TestCluster(temp).bootstrap(1)) {
            var membership = cluster.leader().quorum().membership();
            var joiners = List.of(cluster.addNode(2), cluster.addNode(3));
            var members = joiners.stream().map(Node::member).toList();
            var unreachable =
                    new QuorumMember(
                            4, Uuid.randomUuid(), new HostPort("127.0.0.1", FreePorts.next()));
            var started = startJoining(cluster, joiners);

            var first = membership.add(members.getFirst(), false);
            var failing = membership.add(unreachable, false);
            var last = membership.add(members.getLast(), false);

            assertThat(CompletableFuture.allOf(first, last, started))
                    .succeedsWithin(TIMEOUT.multipliedBy(3));
            assertThat(failing)
                    .failsWithin(TIMEOUT.multipliedBy(3))
                    .withThrowableThat()
                    .withCauseInstanceOf(QuorumUnavailableException.class);
            assertThat(membership.observers())
                    .extracting(QuorumMember::nodeId)
                    .containsExactlyInAnyOrder(2, 3);
        }
    }

    private static CompletableFuture<Void> startJoining(TestCluster cluster, List<Node> joiners) {
        var group = new Group.Joining(TestCluster.CLUSTER, List.of(cluster.leader().member()));
        return CompletableFuture.runAsync(
                () -> TestCluster.forEachConcurrently(joiners, joiner -> joiner.start(group)));
    }

    /// The two voters commit the promotion while the observer is unreachable.
    @Test
    void anObserverThatHasMissedItsPromotionVotes() {
        try (var cluster = new TestCluster(temp).bootstrap(2).withProxies()) {
            // given
            var leader = cluster.leader();
            var joiner = cluster.addNode(3);
            cluster.join(joiner, false);
            submitAndWait(joiner, node(1, 1, null));
            joiner.proxy().block();
            awaitChange(leader.quorum().membership().promote(joiner.member()));

            // when
            leader.kill();
            joiner.proxy().unblock();

            // then
            submitAndWait(joiner, node(2, 1, null));
            assertThat(joiner.quorum().image().node(2)).isNotNull();
        }
    }

    @Test
    void rejectsAChangeWhoseMajorityIsNotOnline() {
        try (var cluster = new TestCluster(temp).bootstrap(1)) {
            var observer = cluster.addNode(2);
            cluster.join(observer, false);
            observer.kill();

            var promotion = cluster.node(1).quorum().membership().promote(observer.member());

            assertThat(promotion)
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(UnsafeChangeException.class)
                    .withMessageContaining("2 of the voters 1, 2, but node 2 is offline or behind");
            submitAndWait(cluster.node(1), node(1, 1, null));
            assertThat(votersOf(cluster.node(1))).isOne();
        }
    }

    @Test
    void doesNotCountAVoterThatRespondsButCannotWrite() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            var leader = cluster.leader();
            var others = cluster.running().stream().filter(node -> node != leader).toList();
            others.getFirst().disk.holdLog();

            var demotion = leader.quorum().membership().demote(others.getLast().member());

            assertThat(demotion)
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(UnsafeChangeException.class);
        }
    }

    @Test
    void aDemotedLeaderHandsOverAndKeepsReplicating() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            var demoted = cluster.leader();

            awaitChange(demoted.quorum().membership().demote(demoted.member()));

            await().atMost(TIMEOUT).until(() -> cluster.leader() != demoted);
            submitAndWait(demoted, node(1, 1, null));
            assertThat(votersOf(demoted)).isEqualTo(2);
        }
    }

    @Test
    void aVoterThatHasMissedItsDemotionReturnsAsAnObserver() {
        try (var cluster = new TestCluster(temp).withProxies().bootstrap(3)) {
            // given
            var leader = cluster.leader();
            var demoted = cluster.follower();
            long term = leader.quorum().term();
            demoted.proxy().block();
            awaitChange(leader.quorum().membership().demote(demoted.member()));
            await().atMost(TIMEOUT).until(() -> !demoted.quorum().hasLeader());

            // when
            demoted.proxy().unblock();

            // then
            submitAndWait(demoted, node(1, 1, null));
            assertThat(demoted.quorum().failureReason()).isEmpty();
            assertThat(demoted.quorum().term()).isEqualTo(term);
        }
    }

    @Test
    void aRemovedVoterThatForcesAnElectionRaisesNoTerm() {
        try (var cluster =
                new TestCluster(temp)
                        .withProxies()
                        .withTimeouts(new QuorumConfig.Timeouts(2_000, 2_000))
                        .bootstrap(3)) {
            // given
            var leader = cluster.leader();
            var removed = cluster.follower();
            var failure = new CompletableFuture<String>();
            removed.quorum().onFailure(failure::complete);
            long term = leader.quorum().term();
            removed.proxy().block();
            awaitChange(leader.quorum().membership().remove(removed.member()));

            // when
            removed.quorum().forceElection(leader.id).join();

            // then
            assertThat(failure).succeedsWithin(TIMEOUT).asString().contains("removed");
            removed.kill();
            assertThat(cluster.running()).allMatch(node -> node.quorum().term() == term);
        }
    }

    @Test
    void replicatesToAnObserverAcrossPromotionAndDemotion() {
        try (var cluster = new TestCluster(temp).bootstrap(1)) {
            var voter = cluster.node(1).quorum();
            var joiner = cluster.addNode(2);
            cluster.join(joiner, false);
            assertThat(voter.membership().observers())
                    .extracting(QuorumMember::nodeId)
                    .containsExactly(2);
            submitAndWait(joiner, node(2, 1, null));

            awaitChange(voter.membership().promote(joiner.member()));
            assertThat(voter.membership().voters()).hasSize(2);
            awaitChange(voter.membership().demote(joiner.member()));

            assertThat(voter.membership().voters()).hasSize(1);
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(joiner.quorum().membership().observers()).hasSize(1));
            submitAndWait(joiner, topic("t", 1, 1, 1));
            awaitChange(voter.membership().promote(joiner.member()));
            submitAndWait(joiner, topic("u", 2, 1, 1));
            assertThat(joiner.quorum().image().topic("t")).isNotNull();
        }
    }

    @Test
    void anObserverKeepsReplicatingAfterTheAdditionOfAnotherNodeFails() {
        try (var cluster = new TestCluster(temp).bootstrap(1)) {
            var observer = cluster.addNode(2);
            cluster.join(observer, false);
            var neverStarted = cluster.addNode(3).member();

            assertThatThrownBy(() ->
                            awaitChange(
                                    cluster.node(1).quorum().membership().add(neverStarted, false)))
                    .hasMessageContaining("did not respond in time");

            submitAndWait(observer, node(2, 1, null));
            assertThat(observer.quorum().image().node(2)).isNotNull();
        }
    }

    @Test
    @Tag(Tier.FULL)
    void theAdditionOfAnUnreachableNodeEndsWhileEntriesAreCommitted() {
        try (var cluster = new TestCluster(temp).bootstrap(1)) {
            var leader = cluster.leader().quorum();
            var failing = leader.membership().add(cluster.addNode(2).member(), false);

            await().atMost(TIMEOUT)
                    .until(() -> {
                        leader.readBarrier().join();
                        return failing.isDone();
                    });

            assertThatThrownBy(failing::join).hasMessageContaining("did not respond in time");
            cluster.join(cluster.addNode(3), false);
            assertThat(leader.membership().observers())
                    .extracting(QuorumMember::nodeId)
                    .containsExactly(3);
        }
    }

    @Test
    void replacesAFailedVoterWithANewNode() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            var failed = cluster.follower();
            failed.kill();
            var successor = cluster.addNode(4);
            var member = successor.member();

            var leader = cluster.leader().quorum();
            var started =
                    CompletableFuture.runAsync(() ->
                            successor.start(
                                    new Group.Joining(
                                            TestCluster.CLUSTER, leader.membership().voters())));
            awaitChange(leader.membership().replace(failed.member(), member));
            awaitChange(started);

            assertThat(leader.membership().voters())
                    .extracting(QuorumMember::nodeId)
                    .hasSize(3)
                    .contains(4)
                    .doesNotContain(failed.id);
            assertThat(submitAndWait(successor, node(4, 1, null))).isNotNull();
        }
    }

    /// The next leader's log ends in the joint configuration, in which one voter is also an
    /// observer.
    @Test
    void electsALeaderAfterADemotionWasInterrupted() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            // given
            var leader = cluster.leader();
            var others = cluster.running().stream().filter(node -> node != leader).toList();
            var demoted = others.getFirst();
            demoted.kill();
            others.getLast().server().close();
            others.getLast().channels().close();
            var _ = leader.quorum().membership().demote(demoted.member(), true);
            await().atMost(TIMEOUT).until(() -> votersOf(leader) == 2);
            others.getLast().kill();
            await().atMost(TIMEOUT).until(() -> !leader.quorum().isLeader());

            // when
            others.getLast().restart();

            // then
            submitAndWait(leader, node(1, 1, null));
            assertThat(leader.quorum().image().node(1)).isNotNull();
        }
    }

    private static int votersOf(Node node) {
        return node.quorum().membership().voters().size();
    }

    @Test
    void notifiesANodeThatItWasRemoved() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            var removed = cluster.follower();
            var failure = new CompletableFuture<String>();
            removed.quorum().onFailure(failure::complete);

            awaitChange(cluster.leader().quorum().membership().remove(removed.member()));

            assertThat(failure).succeedsWithin(TIMEOUT).asString().contains("removed");
            removed.kill();
            submitAndWait(cluster.leader(), node(1, 1, null));
        }
    }

    @Test
    void changesMembersOnlyOnTheLeader() {
        try (var cluster = new TestCluster(temp).bootstrap(2)) {
            var follower = cluster.follower();

            assertThat(follower.quorum().membership().remove(follower.member()))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(NotLeaderException.class);
        }
    }

    /// Classic bug 20, RATIS-2487.
    @Test
    void sendsASnapshotToANodeThatIsBehindThePurgedLog() {
        try (var cluster = new TestCluster(temp, Optional.empty(), 20).bootstrap(3)) {
            submitAndWait(cluster.node(1), node(1, 1, null));
            var behind = cluster.follower();
            behind.kill();
            var leader = cluster.leader();
            for (int i = 1; i <= 150; i++) {
                submitAndWait(leader, topic("t" + i, i, 1, 1));
            }

            behind.restart();

            assertThat(behind.quorum().image().topics()).hasSize(150);
            submitAndWait(behind, topic("last", 151, 1, 1));
            behind.kill();
            behind.restart();
            assertThat(behind.quorum().image().topics()).hasSize(151);
        }
    }

    /// The leader cannot commit the demotion, because it needs the third node for that.
    @Test
    void sendsACommittedMembershipWithASnapshot() throws IOException {
        try (var cluster = new TestCluster(temp, Optional.empty(), 5).withProxies().bootstrap(3)) {
            // given
            var behind = cluster.follower();
            behind.proxy().block();
            var others = cluster.running().stream().filter(node -> node != behind).toList();
            cluster.purgeLogs(others, () -> submitAndWait(others.getFirst(), node(1, 1, null)));
            var leader = cluster.leader();
            others.stream().filter(node -> node != leader).forEach(node -> node.disk.holdLog());
            var _ = leader.quorum().membership().demote(behind.member(), true);
            await().atMost(TIMEOUT).until(() -> votersOf(leader) == 2);

            // when
            behind.proxy().unblock();
            await().atMost(TIMEOUT).until(() -> votersOf(behind) == 2);

            // then
            var stored = CrashFiles.voteOf(behind.dir).resolveSibling("raft-meta.conf");
            var membership = LogEntryProto.parseFrom(Files.readAllBytes(stored));
            assertThat(membership.getConfigurationEntry().getPeersCount()).isEqualTo(3);
        }
    }

    /// The snapshot takes several chunks.
    @Test
    void installsALargeSnapshot() {
        try (var cluster = new TestCluster(temp, Optional.empty(), 5).bootstrap(3)) {
            var behind = cluster.follower();
            behind.kill();
            var leader = cluster.leader();
            for (int i = 0; i < 20; i++) {
                var group =
                        new GroupImage("g" + i, 1, "x".repeat(700_000), null, null, 0, List.of());
                submitAndWait(leader, new SaveGroup(group, -1));
            }
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() ->
                            LiveFiles.list(temp).stream()
                                    .filter(file ->
                                            file.getFileName().toString().startsWith("log_0-"))
                                    .findAny()
                                    .isEmpty());

            behind.restart();

            assertThat(behind.quorum().image().groupIds()).hasSize(20);
        }
    }

    @Test
    void reachesANodeThatRestartsAtAnotherAddress() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            var moved = cluster.follower();
            moved.kill();
            submitAndWait(cluster.leader(), node(1, 1, null));

            moved.restartElsewhere();

            assertThat(moved.quorum().image().node(1)).isNotNull();
        }
    }

    @Test
    void aJoiningNodeStoresNoMembershipFromBeforeItsAddition() throws IOException {
        var voter = new QuorumMember(1, Uuid.randomUuid(), new HostPort("127.0.0.1", 1));
        var config =
                QuorumConfig.of(temp, 2)
                        .withGroup(new Group.Joining(TestCluster.CLUSTER, List.of(voter)));
        try (var directory = QuorumDirectory.open(config, _ -> {})) {
            var self =
                    new QuorumMember(
                            2, directory.identity().directoryId(), new HostPort("127.0.0.1", 2));

            directory.persistMembers(List.of(voter), List.of());
            assertThat(directory.identity().isJoining()).isTrue();
            directory.persistMembers(List.of(voter), List.of(self));
            assertThat(directory.identity().isJoining()).isFalse();
        }
    }

    /// A leader that steps down holds the server's lock until its appenders have ended.
    @Test
    void anAppenderReportsAHigherTermWithoutTheServersLock() {
        try (var cluster = new TestCluster(temp).bootstrap(3)) {
            var node = new ReplicaSampler(cluster.leader().quorum()).node();
            var followers = (Map<?, ?>) ReplicaSampler.field(node.link(), "followers");
            var appender =
                    (LogAppender)
                            ReplicaSampler.field(
                                    followers.get(cluster.follower().member().peerId()),
                                    "appender");
            long higherTerm = cluster.leader().quorum().term() + 1;

            synchronized (node.division()) {
                assertThat(CompletableFuture.supplyAsync(() -> appender.onFollowerTerm(higherTerm)))
                        .succeedsWithin(TIMEOUT);
            }
        }
    }
}
