package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// All in-sync replicas are offline and only a replica without the latest record is available.
/// `unclean.leader.election.enable` determines whether it becomes the leader.
@Tag(Tier.FULL)
class UncleanElectionIT {
    private static final int BEHIND = 3;
    private static final int AHEAD = 2;
    private static final String CLEAN_TOPIC = "safe";
    private static final String UNCLEAN_TOPIC = "bold";
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

    @Test
    void outOfSyncReplicaLeadsOnlyIfUncleanElectionIsEnabled() throws Exception {
        try (var cluster = AcceptanceSupport.startCluster("unclean", 3);
                var view = new ClusterView(cluster.bootstrap())) {
            // given
            view.awaitNodes(3);
            view.create(onTwoNodes(CLEAN_TOPIC, false));
            view.create(onTwoNodes(UNCLEAN_TOPIC, true));
            sendToBoth(cluster.bootstrap(), "both-have-it");
            cluster.node(BEHIND).kill();
            view.awaitIsr(CLEAN_TOPIC, 1);
            view.awaitIsr(UNCLEAN_TOPIC, 1);
            sendToBoth(cluster.bootstrap(), "one-has-it");

            // when
            cluster.node(AHEAD).kill();
            cluster.node(BEHIND).start();

            // then
            view.awaitLeader(UNCLEAN_TOPIC, 0, BEHIND);
            view.awaitLeader(CLEAN_TOPIC, 0, -1);
            send(cluster.bootstrap(), UNCLEAN_TOPIC, "after");
            assertThat(read(cluster.bootstrap(), UNCLEAN_TOPIC, 2))
                    .containsExactly("both-have-it", "after");
            assertThatThrownBy(() -> send(cluster.bootstrap(), CLEAN_TOPIC, "nobody-takes-it"))
                    .hasRootCauseInstanceOf(TimeoutException.class);

            // and when the complete replica returns, it leads the clean topic without loss and
            // truncates the unclean one
            cluster.node(AHEAD).start();
            view.awaitFullIsr(CLEAN_TOPIC);
            view.awaitFullIsr(UNCLEAN_TOPIC);
            assertThat(read(cluster.bootstrap(), CLEAN_TOPIC, 2))
                    .containsExactly("both-have-it", "one-has-it");
            assertThat(read(cluster.bootstrap(), UNCLEAN_TOPIC, 2))
                    .containsExactly("both-have-it", "after");
        }
    }

    /// Enabling the setting while a partition has no leader triggers an election.
    @Test
    void enablingUncleanElectionLaterElectsALeader() throws Exception {
        try (var cluster = AcceptanceSupport.startCluster("unclean-later", 3);
                var view = new ClusterView(cluster.bootstrap())) {
            // given
            view.awaitNodes(3);
            view.create(onTwoNodes(CLEAN_TOPIC, false));
            cluster.node(BEHIND).kill();
            view.awaitIsr(CLEAN_TOPIC, 1);
            send(cluster.bootstrap(), CLEAN_TOPIC, "one-has-it");
            cluster.node(AHEAD).kill();
            cluster.node(BEHIND).start();
            view.awaitLeader(CLEAN_TOPIC, 0, -1);

            // when
            var allow =
                    new AlterConfigOp(
                            new ConfigEntry("unclean.leader.election.enable", "true"), OpType.SET);
            TestClients.get(
                    view.admin()
                            .incrementalAlterConfigs(
                                    Map.of(
                                            new ConfigResource(
                                                    ConfigResource.Type.TOPIC, CLEAN_TOPIC),
                                            List.of(allow)))
                            .all());

            // then
            view.awaitLeader(CLEAN_TOPIC, 0, BEHIND);
        }
    }

    private static NewTopic onTwoNodes(String name, boolean unclean) {
        return new NewTopic(name, Map.of(0, List.of(AHEAD, BEHIND)))
                .configs(Map.of("unclean.leader.election.enable", Boolean.toString(unclean)));
    }

    private static void sendToBoth(String bootstrap, String value) throws Exception {
        send(bootstrap, CLEAN_TOPIC, value);
        send(bootstrap, UNCLEAN_TOPIC, value);
    }

    private static void send(String bootstrap, String topic, String value)
            throws ExecutionException, InterruptedException {
        try (var producer =
                TestClients.of(bootstrap)
                        .with(
                                Map.of(
                                        "acks",
                                        "all",
                                        "max.block.ms",
                                        "5000",
                                        "request.timeout.ms",
                                        "4000",
                                        "delivery.timeout.ms",
                                        "5000"))
                        .producer()) {
            producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }

    private static List<String> read(String bootstrap, String topic, int count) {
        var values = new ArrayList<String>();
        try (var consumer = TestClients.of(bootstrap).consumer()) {
            var partition = List.of(new TopicPartition(topic, 0));
            consumer.assign(partition);
            consumer.seekToBeginning(partition);
            await().pollInSameThread()
                    .atMost(READ_TIMEOUT)
                    .untilAsserted(() -> {
                        consumer.poll(POLL).forEach(record -> values.add(record.value()));
                        assertThat(values).hasSizeGreaterThanOrEqualTo(count);
                    });
            return values;
        }
    }
}
