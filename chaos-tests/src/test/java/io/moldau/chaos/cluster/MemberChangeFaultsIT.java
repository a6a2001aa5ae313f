package io.moldau.chaos.cluster;

import static io.moldau.chaos.cluster.PartitionableCluster.TIMEOUT;
import static io.moldau.chaos.cluster.PartitionableCluster.idsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.released.ReleasedVersion.Release;
import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Faults during changes of the voters. Each test runs with the current version, and with version
/// 0.3.0, which must show the fault and then recover from it through the upgrade.
@Tag(Tier.FULL)
class MemberChangeFaultsIT {
    /// Several times as long as an election.
    private static final Duration OBSERVATION = Duration.ofSeconds(12);

    private final AtomicInteger topics = new AtomicInteger();
    private ReleasedVersion versions;
    private PartitionableCluster cluster;

    private void start(String name, Version version, int size, String... overrides)
            throws IOException {
        var directory = "member-change-%s-%s".formatted(name, version);
        versions = ReleasedVersion.install(directory, Release.LEVEL_10);
        versions.select(version);
        cluster = new PartitionableCluster(directory, versions.executable(), size, overrides);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void aFormerControllerLearnsOfTheVotersThatWereAddedWithoutIt(Version version)
            throws IOException {
        // given
        start("truncation", version, 5);
        var before = threeVotersOfFive();
        int former = before.leaderId();
        int other = followerOf(before);
        QuorumInfo after;
        try (var _ = cluster.isolate(former)) {
            var uncommitted = CompletableFuture.supplyAsync(() -> write(former));
            awaitWrite(other);
            idsOf(before.observers()).forEach(id -> awaitPromotion(other, id));
            after = cluster.awaitQuorum(other, now -> now.leaderId() != former);
            assertThat(uncommitted.join()).isFalse();
        }
        awaitWrite(former);
        int ally =
                idsOf(before.voters()).stream()
                        .filter(id -> id != former && id != after.leaderId())
                        .findFirst()
                        .orElseThrow();

        // when
        try (var _ = cluster.isolate(former, ally)) {
            await().atMost(TIMEOUT).until(() -> cluster.createTopic(after.leaderId(), "majority"));

            // then
            if (version == Version.CURRENT) {
                assertNoWrite(former);
            } else {
                awaitWrite(former);
                pass(OBSERVATION); // A node stores every five seconds what it has committed.
            }
        }
        if (version == Version.RELEASED) {
            // The majority is kept only if it elects no leader in the term of the other side.
            upgrade(List.of(former, ally, after.leaderId()));
            await().atMost(TIMEOUT)
                    .until(() ->
                            cluster.node(after.leaderId()).logText().contains("This node rejects"));
            cluster.idsExcept(former, ally, after.leaderId())
                    .forEach(id -> cluster.node(id).launch());
            rejoinWhenTold(former);
            rejoinWhenTold(ally);
        }
        cluster.idsExcept().forEach(this::awaitWrite);
        assertThat(CommandResult.of("topics list -b " + cluster.node(former).bootstrap()).text())
                .contains("majority");
        cluster.awaitMembers(former, 5, 0);
    }

    @ParameterizedTest
    @EnumSource
    void anObserverIsCutOffJustBeforeItReplacesAVoter(Version version) throws IOException {
        // given
        start("replacement", version, 4, "quorum.voter.replace.after.ms=10000");
        var quorum = cluster.awaitMembers(1, 3, 1);
        int killed = followerOf(quorum);
        cluster.node(killed).kill();
        pass(Duration.ofMillis(9_300));

        // when
        try (var _ = cluster.isolate(quorum.observers().getFirst().replicaId())) {
            pass(Duration.ofSeconds(12));
        }

        // then
        assertServes(version, cluster.idsExcept(killed));
    }

    @ParameterizedTest
    @EnumSource
    void anOperatorPromotesANodeThatWasJustKilled(Version version) throws IOException {
        // given
        start("promotion", version, 2);
        var initial = cluster.awaitMembers(1, 2, 0);
        initial.voters().stream()
                .filter(voter -> voter.replicaId() != initial.leaderId())
                .forEach(cluster::demote);
        cluster.idsExcept().forEach(this::awaitWrite);
        var quorum = cluster.awaitMembers(1, 1, 1);
        int observer = quorum.observers().getFirst().replicaId();
        cluster.node(observer).kill();

        // when
        boolean isPromoted = cluster.promote(quorum.leaderId(), observer);

        // then
        assertThat(isPromoted).isFalse();
        if (version == Version.CURRENT) {
            assertThat(write(quorum.leaderId())).isTrue();
        } else {
            pass(OBSERVATION); // Until the controller has given up.
        }
        cluster.node(observer).launch();
        assertServes(version, cluster.idsExcept());
    }

    @ParameterizedTest
    @EnumSource
    void aVoterThatHasMissedTwoPromotionsVotesForTheNewVoters(Version version) throws IOException {
        // given
        start("missed", version, 5);
        var quorum = threeVotersOfFive();
        int absent = followerOf(quorum);
        cluster.node(absent).kill();
        var running = new ArrayList<>(idsOf(quorum.observers()));
        running.forEach(id -> awaitPromotion(quorum.leaderId(), id));
        running.forEach(this::awaitWrite);
        idsOf(quorum.voters()).stream()
                .filter(id -> id != absent)
                .forEach(id -> cluster.node(id).kill());

        // when
        cluster.node(absent).launch();

        // then
        running.add(absent);
        assertServes(version, running);
    }

    @ParameterizedTest
    @EnumSource
    void aReplacedVoterReturnsWithTheOnlyReplica(Version version) throws IOException {
        // given
        start("return", version, 4, "quorum.voter.replace.after.ms=3000");
        var quorum = cluster.awaitMembers(1, 3, 1);
        int absent = followerOf(quorum);
        var node = cluster.node(absent);
        await().atMost(TIMEOUT).until(() -> cluster.createTopic(absent, "only"));
        try (var producer = TestClients.of(node.bootstrap()).producer()) {
            assertThat(producer.send(new ProducerRecord<>("only", "kept"))).succeedsWithin(TIMEOUT);
        }
        node.stop();
        cluster.awaitQuorum(quorum.leaderId(), now -> !idsOf(now.voters()).contains(absent));

        // when
        node.launch();
        if (version == Version.RELEASED) {
            await().atMost(TIMEOUT).until(() -> !node.isAlive());
            assertThat(node.logText()).contains("no longer a member");
            upgrade(cluster.idsExcept());
        }

        // then
        awaitWrite(absent);
        assertThat(CommandResult.of("consume only -e -b " + node.bootstrap()).text())
                .contains("kept");
        assertThat(idsOf(cluster.awaitMembers(absent, 3, 1).observers())).containsExactly(absent);
    }

    private void rejoinWhenTold(int id) {
        var node = cluster.node(id);
        await("the stop of node " + id).atMost(TIMEOUT).until(() -> !node.isAlive());
        assertThat(node.logText()).contains("has diverged", "moldau recover", "--rejoin");
        var recovered = CommandResult.of("recover --rejoin --yes --data " + node.data());
        assertThat(recovered.status()).as(recovered.text()).isZero();
        node.launch();
    }

    /// Demotes two voters, which the controller then leaves alone.
    private QuorumInfo threeVotersOfFive() {
        var all = cluster.awaitMembers(1, 5, 0);
        all.voters().stream()
                .filter(voter -> voter.replicaId() != all.leaderId())
                .limit(2)
                .forEach(cluster::demote);
        cluster.idsExcept().forEach(this::awaitWrite);
        return cluster.awaitMembers(1, 3, 2);
    }

    private static int followerOf(QuorumInfo quorum) {
        return idsOf(quorum.voters()).stream()
                .filter(id -> id != quorum.leaderId())
                .findFirst()
                .orElseThrow();
    }

    private void assertServes(Version version, List<Integer> running) throws IOException {
        if (version == Version.RELEASED) {
            assertNoWrite(running.getFirst());
            upgrade(running);
        }
        running.forEach(this::awaitWrite);
    }

    private void upgrade(List<Integer> running) throws IOException {
        versions.select(Version.CURRENT);
        cluster.restart(running);
    }

    private boolean write(int via) {
        return cluster.createTopic(via, "t" + topics.incrementAndGet());
    }

    private void awaitWrite(int via) {
        await("a write on node " + via).atMost(TIMEOUT).until(() -> write(via));
    }

    private void assertNoWrite(int via) {
        long endNanos = System.nanoTime() + OBSERVATION.toNanos();
        await().atMost(TIMEOUT)
                .until(() -> {
                    if (write(via)) {
                        throw new AssertionError("node %s acknowledged a write".formatted(via));
                    }
                    return System.nanoTime() - endNanos > 0;
                });
    }

    private void awaitPromotion(int via, int observer) {
        await().atMost(TIMEOUT).until(() -> cluster.promote(via, observer));
    }

    /// Lets a fault last for a time that the controller's timers determine.
    private static void pass(Duration duration) {
        await().pollDelay(duration).atMost(TIMEOUT).until(() -> true);
    }
}
