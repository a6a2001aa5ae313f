package io.moldau.chaos.cluster;

import static io.moldau.chaos.cluster.PartitionableCluster.TIMEOUT;
import static io.moldau.chaos.cluster.PartitionableCluster.idsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Faults during changes of the voters.
@Tag(Tier.FULL)
class MemberChangeFaultsIT {
    /// Several times as long as an election.
    private static final Duration OBSERVATION = Duration.ofSeconds(12);

    private final AtomicInteger topics = new AtomicInteger();
    private PartitionableCluster cluster;

    private void start(String name, int size, String... overrides) {
        cluster = new PartitionableCluster("member-change-" + name, size, overrides);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aFormerControllerLearnsOfTheVotersThatWereAddedWithoutIt() {
        // given
        start("truncation", 5);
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
            assertNoWrite(former);
        }
        cluster.idsExcept().forEach(this::awaitWrite);
        assertThat(CommandResult.of("topics list -b " + cluster.node(former).bootstrap()).text())
                .contains("majority");
        cluster.awaitMembers(former, 5, 0);
    }

    @Test
    void anObserverIsCutOffJustBeforeItReplacesAVoter() {
        // given
        start("replacement", 4, "quorum.voter.replace.after.ms=10000");
        var quorum = cluster.awaitMembers(1, 3, 1);
        int killed = followerOf(quorum);
        cluster.node(killed).kill();
        pass(Duration.ofMillis(9_300));

        // when
        try (var _ = cluster.isolate(quorum.observers().getFirst().replicaId())) {
            pass(Duration.ofSeconds(12));
        }

        // then
        cluster.idsExcept(killed).forEach(this::awaitWrite);
    }

    @Test
    void anOperatorPromotesANodeThatWasJustKilled() {
        // given
        start("promotion", 2);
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
        assertThat(write(quorum.leaderId())).isTrue();
        cluster.node(observer).launch();
        cluster.idsExcept().forEach(this::awaitWrite);
    }

    @Test
    void aVoterThatHasMissedTwoPromotionsVotesForTheNewVoters() {
        // given
        start("missed", 5);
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
        running.forEach(this::awaitWrite);
    }

    @Test
    void aReplacedVoterReturnsWithTheOnlyReplica() {
        // given
        start("return", 4, "quorum.voter.replace.after.ms=3000");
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

        // then
        awaitWrite(absent);
        assertThat(CommandResult.of("consume only -e -b " + node.bootstrap()).text())
                .contains("kept");
        assertThat(idsOf(cluster.awaitMembers(absent, 3, 1).observers())).containsExactly(absent);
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
