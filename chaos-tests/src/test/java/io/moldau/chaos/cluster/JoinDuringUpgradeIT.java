package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.env.Disk;
import io.moldau.log.layout.StrayLog;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Adds a node in the middle of a rolling upgrade from the previous release, and then rolls back
/// all four nodes.
@Tag(Tier.FULL)
@Timeout(900)
class JoinDuringUpgradeIT {
    private static final String TOPIC = ReplicatedTopicCluster.TOPIC;
    private static final int PARTITIONS = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void losesNoRecord() throws Exception {
        // given
        var versions = ReleasedVersion.install("join-during-upgrade");
        versions.select(Version.RELEASED);
        var nodes = versions.cluster(3);
        try (var cluster = ReplicatedTopicCluster.start(nodes, PARTITIONS)) {
            var view = cluster.view();
            view.create(new NewTopic("deleted", 1, (short) 3));
            var producers =
                    new IdempotentProducers(
                            cluster.bootstrap(), TOPIC, PARTITIONS, Map.of("linger.ms", "100"));
            try (producers) {
                producers.start(1);
                awaitProgress(producers);

                // when
                versions.select(Version.CURRENT);
                restart(1, cluster, producers);
                nodes.addNode().start();
                view.awaitNodes(4);
                moveFirstPartition(List.of(4, 2, 3), view);
                restart(2, cluster, producers);
                restart(3, cluster, producers);
                TestClients.get(view.admin().deleteTopics(List.of("deleted")).all());
                commitOffsetsUntilEachHasASnapshot(nodes.nodes(), view);
                versions.select(Version.RELEASED);
                for (int id = 4; id >= 1; id--) {
                    restart(id, cluster, producers);
                }
            }

            // then
            cluster.verifyDelivery(producers);
            for (var node : nodes.nodes()) {
                assertThat(node.data().resolve("deleted-0")).doesNotExist();
                assertThat(StrayLog.in(Disk.system(), node.data())).isEmpty();
            }
        }
    }

    private static void restart(
            int id, ReplicatedTopicCluster cluster, IdempotentProducers producers) {
        assertThat(cluster.node(id).stop()).isZero();
        cluster.node(id).start();
        cluster.awaitFullIsr();
        awaitProgress(producers);
    }

    private static void awaitProgress(IdempotentProducers producers) {
        producers.burst();
        long now = System.nanoTime();
        await().atMost(TIMEOUT).until(() -> producers.allAcknowledgedSince(now));
    }

    private static void moveFirstPartition(List<Integer> replicas, ClusterView view) {
        var target = Optional.of(new NewPartitionReassignment(replicas));
        var reassignment = Map.of(new TopicPartition(TOPIC, 0), target);
        TestClients.get(view.admin().alterPartitionReassignments(reassignment).all());
        await().atMost(TIMEOUT).until(() -> view.isr(TOPIC, 0).contains(replicas.getFirst()));
    }

    /// The release must then read a snapshot that the current version wrote after a deletion.
    private static void commitOffsetsUntilEachHasASnapshot(
            List<BrokerProcess> nodes, ClusterView view) {
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (int i = 0; i < PARTITIONS; i++) {
            offsets.put(new TopicPartition(TOPIC, i), new OffsetAndMetadata(0, "x".repeat(4000)));
        }
        for (var node : nodes) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> {
                        view.admin().alterConsumerGroupOffsets("filler", offsets).all().get();
                        return hasSnapshot(node);
                    });
        }
    }

    private static boolean hasSnapshot(BrokerProcess node) throws IOException {
        return LiveFiles.list(node.data().resolve("quorum")).stream()
                .anyMatch(path -> path.toString().endsWith(".md5"));
    }
}
