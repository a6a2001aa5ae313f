package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.Positions;
import io.moldau.chaos.load.Producers;
import io.moldau.chaos.load.SteadyGroup;
import io.moldau.chaos.load.Transactor;
import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.released.ReleasedVersion.Release;
import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.chaos.run.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Performs a rolling upgrade from a released version under load, rolls it back, upgrades again and
/// finalizes.
class UpgradeIT {
    private static final int PARTITIONS = 6;
    private static final int MEMBERS = 2;
    private static final String TRANSFERS = "transfers";
    private static final Duration RECOVERS = Duration.ofMinutes(2);

    @ParameterizedTest(name = "from the {0} release")
    @EnumSource
    void failsNoSendAndMovesNoPartitionOfAGroup(Release release) throws Exception {
        // given
        var versions = ReleasedVersion.beside("upgrade-" + release, release);
        versions.runs(Version.RELEASED);
        try (var cluster = LedgerCluster.start(versions.cluster(3), PARTITIONS)) {
            Topics.create(
                    cluster.bootstrap(),
                    new NewTopic(TRANSFERS, 2, (short) 3)
                            .configs(Map.of("min.insync.replicas", "2")));
            var producers = new Producers(cluster.bootstrap(), LedgerCluster.TOPIC, PARTITIONS);
            var transactor = new Transactor(cluster.bootstrap(), TRANSFERS, 2);
            try (producers;
                    transactor;
                    var group =
                            new SteadyGroup(
                                    cluster.bootstrap(), "readers", LedgerCluster.TOPIC, MEMBERS)) {
                producers.start(2);
                if (release != Release.FIRST) {
                    transactor.start();
                }
                await().atMost(RECOVERS)
                        .until(() ->
                                group.ownedPartitions().size() == PARTITIONS
                                        && group.generations().size() == 1
                                        && group.assignmentCount() >= MEMBERS);
                int assignments = group.assignmentCount();
                var kept = new KeptCommits(cluster.view().admin(), LedgerCluster.TOPIC, PARTITIONS);
                kept.commitSome();

                // when
                for (var version : List.of(Version.TODAYS, Version.RELEASED, Version.TODAYS)) {
                    versions.runs(version);
                    for (int id = 1; id <= cluster.size(); id++) {
                        restart(id, cluster);
                        awaitProgress(producers, transactor, group);
                        compare(kept, group, cluster);
                    }
                }
                cluster.view().finishUpgrade();
                if (!transactor.isStarted()) {
                    transactor.start();
                }
                awaitProgress(producers, transactor, group);
                restart(1, cluster); // Finalization changed the storage and wire formats.
                awaitProgress(producers, transactor, group);
                compare(kept, group, cluster);

                // then
                assertThat(group.assignmentCount()).isEqualTo(assignments);
                assertThat(group.failures()).isEmpty();
            }
            cluster.judge(producers);
            assertThat(transactor.failures()).isEmpty();
            assertThat(transactor.found()).isEqualTo(transactor.expected());
        }
    }

    private static void restart(int id, LedgerCluster cluster) {
        assertThat(cluster.node(id).stop()).isZero();
        cluster.node(id).start();
        cluster.awaitFullIsr();
    }

    /// Verifies that the offsets committed before this step, by either version, are still present,
    /// then commits new ones.
    private static void compare(KeptCommits kept, SteadyGroup group, LedgerCluster cluster)
            throws Exception {
        var history = new ArrayList<>(group.promises());
        history.addAll(
                Positions.of(
                        cluster.view().admin(), group.name(), LedgerCluster.TOPIC, PARTITIONS));
        assertThat(DeliveryChecker.check(history)).isEmpty();
        assertThat(kept.found()).isEqualTo(kept.committed());
        kept.commitSome();
    }

    private static void awaitProgress(
            Producers producers, Transactor transactor, SteadyGroup group) {
        long now = System.nanoTime();
        long commits = group.commitCount();
        int transactions = transactor.committedCount();
        await("progress on every partition")
                .atMost(RECOVERS)
                .until(() ->
                        producers.allAcknowledgedSince(now)
                                && (!transactor.isStarted()
                                        || transactor.committedCount() > transactions + 1)
                                && group.commitCount() > commits + MEMBERS);
    }
}
