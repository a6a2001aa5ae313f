package io.moldau.testkit;

import static io.moldau.testkit.TestClients.TIMEOUT;
import static io.moldau.testkit.TestClients.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.Tier;
import io.moldau.testkit.junit.MoldauTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The tests share a cluster and do not revert their faults, so they also test the reset.
@Tag(Tier.FULL)
@MoldauTest(
        nodes = 3,
        faults = true,
        topics = {"stopped", "paused", "killed"})
class NodeFaultsIT {
    private final MoldauCluster cluster;
    private final Map<String, Object> connection;

    NodeFaultsIT(MoldauCluster cluster) {
        this.cluster = cluster;
        this.connection = cluster.clientProperties();
    }

    @Test
    void stoppedLeaderIsReplaced() throws Exception {
        int leader = cluster.leader("stopped", 0);

        cluster.faults().stop(leader);

        assertThat(cluster.leader("stopped", 0)).isNotEqualTo(leader);
        assertThat(send(connection, "stopped", "tea")).isZero();
        assertThatIllegalStateException()
                .isThrownBy(() -> cluster.awaitInSync(Duration.ZERO))
                .withMessageContaining("not in sync");
    }

    @Test
    void pausedLeaderIsReplaced() {
        int leader = cluster.leader("paused", 0);

        cluster.faults().pause(leader);

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.leader("paused", 0)).isNotEqualTo(leader));
    }

    @Test
    void nodeThatHasJustStartedIsAskedWhileTheOthersArePaused() {
        cluster.faults().restart(3);

        cluster.faults().pause(1, 2);

        assertThat(cluster.leader("paused", 0)).isIn(cluster.nodeIds());
    }

    @Test
    void recordsSurviveTheKillOfAllNodes() throws Exception {
        send(connection, "killed", "tea");

        cluster.faults().kill(1, 2, 3);
        cluster.nodeIds().forEach(cluster.faults()::start);

        assertThat(send(connection, "killed", "milk")).isEqualTo(1);
    }

    @Test
    void leaderMovesToEachNodeEvenWithoutAReplica() throws Exception {
        try (var admin = Admin.create(connection)) {
            admin.createTopics(List.of(new NewTopic("moved", 1, (short) 2))).all().get();
            for (int node : cluster.nodeIds()) {
                cluster.faults().moveLeader("moved", 0, node);

                var partition =
                        admin.describeTopics(List.of("moved"))
                                .allTopicNames()
                                .get()
                                .get("moved")
                                .partitions()
                                .getFirst();
                assertThat(partition.leader().id()).isEqualTo(node);
                assertThat(partition.replicas()).hasSize(2);
                assertThat(send(connection, "moved", "tea")).isEqualTo(node - 1);
            }
        }
    }

    @Test
    void coordinatorsMoveToEachNode() throws Exception {
        try (var producer =
                        TestClients.producer(connection, Map.of("transactional.id", "checkout"));
                var consumer = TestClients.member(cluster, "shipping", "killed", Map.of())) {
            producer.initTransactions();
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(50));
                        return !consumer.assignment().isEmpty();
                    });
            for (int node : cluster.nodeIds()) {
                cluster.faults().moveGroupCoordinator("shipping", node);
                cluster.faults().moveTransactionCoordinator("checkout", node);

                try (var admin = Admin.create(connection)) {
                    assertThat(
                                    admin.describeConsumerGroups(List.of("shipping"))
                                            .all()
                                            .get()
                                            .get("shipping")
                                            .coordinator()
                                            .id())
                            .isEqualTo(cluster.groupCoordinator("shipping"))
                            .isEqualTo(node);
                    assertThat(
                                    admin.describeTransactions(List.of("checkout"))
                                            .description("checkout")
                                            .get()
                                            .coordinatorId())
                            .isEqualTo(cluster.transactionCoordinator("checkout"))
                            .isEqualTo(node);
                }
            }
        }
    }
}
