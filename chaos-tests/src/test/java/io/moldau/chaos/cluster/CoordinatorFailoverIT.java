package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.CommittedOffsetReader;
import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.DeliveryEvent;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.StableGroup;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kills the coordinator of a group with four members.
///
/// System property: `moldau.takeover.rounds` (default 2).
@Tag(Tier.FULL)
class CoordinatorFailoverIT {
    private static final int ROUNDS = Integer.getInteger("moldau.takeover.rounds", 2);
    private static final int PARTITIONS = 8;
    private static final int MEMBERS = 4;
    private static final String TOPIC = ReplicatedTopicCluster.TOPIC;
    private static final String GROUP = "bookkeepers";
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(1);

    @Test
    void membersKeepGenerationPartitionsAndCommits() {
        try (var cluster = ReplicatedTopicCluster.start("takeover", PARTITIONS)) {
            try (var producers = new IdempotentProducers(cluster.bootstrap(), TOPIC, PARTITIONS);
                    var group = new StableGroup(cluster.bootstrap(), GROUP, TOPIC, MEMBERS)) {
                producers.start(2);
                awaitStable(group);
                for (int round = 1; round <= ROUNDS; round++) {
                    killCoordinator(cluster, producers, group);
                }
                assertThat(producers.failures()).isEmpty();
                assertThat(group.failures()).isEmpty();
            }
        }
    }

    private static void killCoordinator(
            ReplicatedTopicCluster cluster, IdempotentProducers producers, StableGroup group) {
        var view = cluster.view();
        cluster.awaitFullIsr();
        view.awaitFullIsr("__consumer_offsets");
        int assignments = group.assignmentCount();
        var generations = group.generations();
        var coordinator = cluster.node(view.coordinator(GROUP));
        producers.burst();
        coordinator.kill();
        var history = new ArrayList<DeliveryEvent>(group.acknowledgedCommits());
        awaitCommits(group);
        history.addAll(CommittedOffsetReader.fetch(view.admin(), GROUP, TOPIC, PARTITIONS));
        assertThat(DeliveryChecker.check(history)).isEmpty();
        assertThat(group.ownedPartitions()).hasSize(PARTITIONS);
        assertThat(group.generations()).isEqualTo(generations).hasSize(1);
        assertThat(group.assignmentCount()).isEqualTo(assignments);
        coordinator.start();
    }

    private static void awaitStable(StableGroup group) {
        await("all partitions are assigned in one generation")
                .atMost(RECOVERY_TIMEOUT)
                .until(() ->
                        group.ownedPartitions().size() == PARTITIONS
                                && group.generations().size() == 1
                                && group.assignmentCount() >= MEMBERS);
        awaitCommits(group);
    }

    private static void awaitCommits(StableGroup group) {
        long before = group.commitCount();
        await("commits")
                .atMost(RECOVERY_TIMEOUT)
                .until(() -> group.commitCount() > before + 3 * MEMBERS);
    }
}
