package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.CommittingGroup;
import io.moldau.chaos.load.DeliveryInRounds;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.run.BrokerProcess;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Fails nodes of a three-node cluster with replication factor 3 while producers send and a group
/// commits offsets.
///
/// System property: `moldau.failover.rounds` (default 1); each round injects every fault once.
class FailoverIT {
    private static final int ROUNDS = Integer.getInteger("moldau.failover.rounds", 1);
    private static final int PARTITIONS = 6;
    private static final int PRODUCERS = 3;
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(1);

    /// The controller fences a hung node after `broker.session.timeout.ms` (2 s), but a producer
    /// looks for the new leader only when its request times out. If its metadata request also goes
    /// to the hung node, it waits twice, so two timeouts must fit into
    /// [ReplicatedTopicCluster#GAP_MAX].
    private static final int REQUEST_TIMEOUT_MS = 3000;

    /// A fault, and whether it targets the controller.
    private enum NodeFault {
        KILL_LEADER(false),
        KILL_CONTROLLER(true),
        TERMINATE(false),
        HANG(false);

        private final boolean targetsController;

        NodeFault(boolean controller) {
            this.targetsController = controller;
        }

        private void inject(BrokerProcess node) {
            switch (this) {
                case KILL_LEADER, KILL_CONTROLLER -> node.kill();
                case TERMINATE -> assertThat(node.stop()).isZero();
                case HANG -> node.pause();
            }
        }

        private void revert(BrokerProcess node) {
            if (this == HANG) {
                node.resume();
            } else {
                node.start();
            }
        }
    }

    @Test
    void keepsEveryAcknowledgedRecordUnderEachFault() throws Exception {
        try (var cluster = ReplicatedTopicCluster.start("failover", PARTITIONS)) {
            var delivery =
                    new DeliveryInRounds(
                            cluster.bootstrap(), ReplicatedTopicCluster.TOPIC, PARTITIONS);
            try (var group =
                    new CommittingGroup(
                            cluster.bootstrap(), "bookkeeper", ReplicatedTopicCluster.TOPIC)) {
                var offsets =
                        new EmptyGroupOffsets(
                                cluster.view().admin(), ReplicatedTopicCluster.TOPIC, PARTITIONS);
                for (int round = 1; round <= ROUNDS; round++) {
                    var producers = producers(cluster, round);
                    try (producers) {
                        producers.start(PRODUCERS);
                        for (var fault : NodeFault.values()) {
                            injectAndRecover(fault, cluster, producers, group, offsets);
                        }
                    }
                    delivery.verifyRound(producers);
                }
            }
            delivery.verifyAllRounds();
        }
    }

    private static IdempotentProducers producers(ReplicatedTopicCluster cluster, int round) {
        return new IdempotentProducers(
                cluster.bootstrap(),
                ReplicatedTopicCluster.TOPIC,
                PARTITIONS,
                Map.of("client.id", "round-" + round, "request.timeout.ms", REQUEST_TIMEOUT_MS));
    }

    private static void injectAndRecover(
            NodeFault fault,
            ReplicatedTopicCluster cluster,
            IdempotentProducers producers,
            CommittingGroup group,
            EmptyGroupOffsets offsets)
            throws Exception {
        awaitProgress(producers, group);
        cluster.awaitFullIsr();
        var node = cluster.node(targetNode(fault, cluster.view()));
        offsets.commitNextRound();
        producers.burst();
        awaitProgress(producers, group);
        producers.resetGaps();
        fault.inject(node);
        awaitProgress(producers, group);
        var gap = producers.longestGap();
        long revertNanos = System.nanoTime();
        fault.revert(node);
        cluster.awaitFullIsr();
        System.out.printf(
                "%s: longest gap %s ms, full ISR after %s ms%n",
                fault,
                gap.toMillis(),
                Duration.ofNanos(System.nanoTime() - revertNanos).toMillis());
        assertThat(offsets.fetch()).isEqualTo(offsets.committed());
        assertThat(gap)
                .as("longest gap between acknowledgements after %s", fault)
                .isLessThan(ReplicatedTopicCluster.GAP_MAX);
    }

    private static int targetNode(NodeFault fault, ClusterView view) {
        int controller = view.controller();
        if (fault.targetsController) {
            return controller;
        }
        return view.partitions(ReplicatedTopicCluster.TOPIC).stream()
                .map(partition -> partition.leader().id())
                .filter(id -> id != controller)
                .findFirst()
                .orElse(controller);
    }

    private static void awaitProgress(IdempotentProducers producers, CommittingGroup group) {

        long now = System.nanoTime();
        long commits = group.commitCount();
        await("progress on every partition")
                .atMost(RECOVERY_TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() ->
                        producers.allAcknowledgedSince(now) && group.commitCount() > commits + 1);
    }
}
