package io.moldau.chaos.cluster;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a replica that has a key and an open transaction, and is away for longer than
/// `delete.retention.ms` while the key is deleted and the transaction aborts.
@Tag(Tier.FULL)
class AbsentReplicaCompactionIT {
    private static final String TOPIC = "table";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final int ABSENT_NODE = 2;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String COPIES_AGAIN = "copying the log again";

    /// With `segment.ms=100` and `delete.retention.ms=500`, enough for a marker to expire.
    private static final int COMPACTIONS = 12;

    private ClusterProcess cluster;
    private ClusterView view;
    private KafkaProducer<String, String> producer;

    @BeforeEach
    void start() {
        cluster = AcceptanceSupport.startCluster("absent-replica", 3, "log.cleaner.backoff.ms=50");
        view = new ClusterView(cluster.bootstrap());
        producer =
                AcceptanceSupport.clients(cluster)
                        .with(
                                Map.of(
                                        "transactional.id",
                                        "writer",
                                        "transaction.timeout.ms",
                                        300_000))
                        .producer();
    }

    @AfterEach
    void stop() {
        producer.close(Duration.ZERO);
        view.close();
        cluster.close();
    }

    @Test
    void leaderRetainsTombstonesAndMarkersUntilTheReplicaReturns() {
        deleteAndAbortDuringAbsence(List.of(ABSENT_NODE, 1));

        returnAndLead();

        assertOnlyCommittedKeys();
        assertThat(cluster.node(ABSENT_NODE).logText()).doesNotContain(COPIES_AGAIN);
    }

    @Test
    void replicaCopiesTheLogAgainFromARestartedLeaderThatExpiredThemAsAFollower() {
        deleteAndAbortDuringAbsence(List.of(ABSENT_NODE, 1, 3));
        int leader = view.leader(TOPIC, 0);
        int follower = leader == 1 ? 3 : 1;
        restart(follower);
        restart(leader);
        view.awaitLeader(TOPIC, 0, follower);

        returnAndLead();

        assertOnlyCommittedKeys();
        assertThat(cluster.node(ABSENT_NODE).logText()).contains(COPIES_AGAIN);
    }

    private void deleteAndAbortDuringAbsence(List<Integer> replicas) {
        view.create(
                new NewTopic(TOPIC, Map.of(0, replicas))
                        .configs(
                                Map.of(
                                        "cleanup.policy", "compact",
                                        "delete.retention.ms", "500",
                                        "segment.ms", "100",
                                        "min.cleanable.dirty.ratio", "0",
                                        "min.insync.replicas", "1")));
        producer.initTransactions();
        commit("deleted", "value");
        producer.beginTransaction();
        send("aborted", "value");
        cluster.node(ABSENT_NODE).stop();
        view.awaitIsr(TOPIC, replicas.size() - 1);
        producer.abortTransaction();
        commit("deleted", null);
        commit("kept", "value");
        await("compactions")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(150))
                .until(() -> {
                    commit("filler", "value");
                    return replicas.stream()
                            .allMatch(id -> id == ABSENT_NODE || compactions(id) >= COMPACTIONS);
                });
    }

    private long compactions(int node) {
        return cluster.node(node)
                .logText()
                .lines()
                .filter(line -> line.contains("compacted log"))
                .count();
    }

    private void commit(String key, String value) {
        producer.beginTransaction();
        send(key, value);
        producer.commitTransaction();
    }

    private void send(String key, String value) {
        var _ = producer.send(new ProducerRecord<>(TOPIC, key, value));
        producer.flush();
    }

    private void restart(int node) {
        cluster.node(node).stop();
        cluster.node(node).start();
        view.awaitIsr(TOPIC, 2);
    }

    private void returnAndLead() {
        cluster.node(ABSENT_NODE).start();
        view.awaitFullIsr(TOPIC);
        get(view.admin().electLeaders(ElectionType.PREFERRED, Set.of(PARTITION)).partitions());
        view.awaitLeader(TOPIC, 0, ABSENT_NODE);
    }

    private void assertOnlyCommittedKeys() {
        var table = new HashMap<String, String>();
        readCommitted().forEach(record -> table.compute(record.key(), (_, _) -> record.value()));
        assertThat(table).containsOnlyKeys("kept", "filler");
    }

    private List<ConsumerRecord<String, String>> readCommitted() {
        return TestClients.of(cluster.node(ABSENT_NODE).bootstrap())
                .readCommitted()
                .read(PARTITION);
    }
}
