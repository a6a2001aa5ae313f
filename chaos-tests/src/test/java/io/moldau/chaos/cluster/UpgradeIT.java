package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.CommittedOffsetReader;
import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.NumberedTransactionProducer;
import io.moldau.chaos.load.StableGroup;
import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;

/// Performs a rolling upgrade from the last release under load, rolls it back, upgrades again and
/// finalizes.
class UpgradeIT {
    private static final int PARTITIONS = 6;
    private static final int MEMBERS = 2;
    private static final String TRANSFERS = "transfers";
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);

    /// The clients send fewer, larger requests, so that a starting node gets enough CPU on two
    /// cores.
    private static final Map<String, Object> PACED_PRODUCER = Map.of("linger.ms", "100");

    private static final Map<String, Object> PACED_CONSUMER =
            Map.of("fetch.min.bytes", "1000000", "fetch.max.wait.ms", "200");

    /// A restart of the first `nodes` nodes with a version.
    private record Roll(Version version, int nodes) {}

    /// The default tier rolls back only one node.
    private static List<Roll> rolls(int size) {
        int rolledBack = Tier.runsWholeMatrices() ? size : 1;
        return List.of(
                new Roll(Version.CURRENT, size),
                new Roll(Version.RELEASED, rolledBack),
                new Roll(Version.CURRENT, rolledBack));
    }

    @Test
    void causesNoFailedSendAndNoRebalance() throws Exception {
        // given
        var versions = ReleasedVersion.install("upgrade");
        versions.select(Version.RELEASED);
        try (var cluster = ReplicatedTopicCluster.start(versions.cluster(3), PARTITIONS)) {
            TestClients.of(cluster.bootstrap())
                    .createTopic(
                            new NewTopic(TRANSFERS, 2, (short) 3)
                                    .configs(Map.of("min.insync.replicas", "2")));
            var producers =
                    new IdempotentProducers(
                            cluster.bootstrap(),
                            ReplicatedTopicCluster.TOPIC,
                            PARTITIONS,
                            PACED_PRODUCER);
            var transactionalProducer =
                    new NumberedTransactionProducer(cluster.bootstrap(), TRANSFERS, 2);
            try (producers;
                    transactionalProducer;
                    var group =
                            new StableGroup(
                                    cluster.bootstrap(),
                                    "readers",
                                    ReplicatedTopicCluster.TOPIC,
                                    MEMBERS,
                                    PACED_CONSUMER)) {
                producers.start(2);
                transactionalProducer.start();
                await().atMost(RECOVERY_TIMEOUT)
                        .until(() ->
                                group.ownedPartitions().size() == PARTITIONS
                                        && group.generations().size() == 1
                                        && group.assignmentCount() >= MEMBERS);
                int assignments = group.assignmentCount();
                var emptyGroups =
                        new EmptyGroupOffsets(
                                cluster.view().admin(), ReplicatedTopicCluster.TOPIC, PARTITIONS);
                emptyGroups.commitNextRound();

                // when
                for (var roll : rolls(cluster.size())) {
                    versions.select(roll.version());
                    for (int id = 1; id <= roll.nodes(); id++) {
                        restart(id, cluster, producers);
                        awaitProgress(producers, transactionalProducer, group);
                        verifyOffsets(emptyGroups, group, cluster);
                        assertThat(cluster.journalFiles()).isEmpty();
                    }
                }
                producers.burst();
                cluster.view().finalizeUpgrade();
                awaitProgress(producers, transactionalProducer, group);
                // Finalization changed the storage and wire formats.
                restart(1, cluster, producers);
                awaitProgress(producers, transactionalProducer, group);
                verifyOffsets(emptyGroups, group, cluster);

                // then
                assertThat(group.assignmentCount()).isEqualTo(assignments);
                assertThat(group.failures()).isEmpty();
            }
            cluster.verifyDelivery(producers);
            assertThat(transactionalProducer.failures()).isEmpty();
            assertThat(transactionalProducer.readCommitted())
                    .isEqualTo(transactionalProducer.expected());
        }
    }

    private static void restart(
            int id, ReplicatedTopicCluster cluster, IdempotentProducers producers) {
        producers.burst();
        assertThat(cluster.node(id).stop()).isZero();
        cluster.node(id).start();
        cluster.awaitFullIsr();
    }

    /// Verifies that the offsets committed before this step, by either version, are still present,
    /// then commits new ones.
    private static void verifyOffsets(
            EmptyGroupOffsets emptyGroups, StableGroup group, ReplicatedTopicCluster cluster)
            throws Exception {
        var history = new ArrayList<>(group.acknowledgedCommits());
        history.addAll(
                CommittedOffsetReader.fetch(
                        cluster.view().admin(),
                        group.name(),
                        ReplicatedTopicCluster.TOPIC,
                        PARTITIONS));
        assertThat(DeliveryChecker.check(history)).isEmpty();
        assertThat(emptyGroups.fetch()).isEqualTo(emptyGroups.committed());
        emptyGroups.commitNextRound();
    }

    private static void awaitProgress(
            IdempotentProducers producers,
            NumberedTransactionProducer transactionalProducer,
            StableGroup group) {

        long now = System.nanoTime();
        long commits = group.commitCount();
        int transactions = transactionalProducer.committedCount();
        await("progress on every partition")
                .atMost(RECOVERY_TIMEOUT)
                .until(() ->
                        producers.allAcknowledgedSince(now)
                                && transactionalProducer.committedCount() > transactions + 1
                                && group.commitCount() > commits + MEMBERS);
    }
}
