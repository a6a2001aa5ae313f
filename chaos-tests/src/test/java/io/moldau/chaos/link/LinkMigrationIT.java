package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.differential.KafkaNodes;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/// Moves a producer and a stateful exactly-once Streams application from three Kafka nodes to three
/// Moldau nodes and back. In each direction, a node of each cluster is killed under load and is
/// still down during the cutover. The second test continues the first.
@Tag(Tier.FULL)
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LinkMigrationIT {
    private static final int NODES = 3;
    private static final int PARTITIONS = 3;
    private static final int RECORDS_PER_PHASE = 1_000;
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);
    private static final List<String> SETTINGS =
            List.of(
                    "min.insync.replicas=2",
                    "default.replication.factor=3",
                    "offsets.topic.num.partitions=3",
                    "transaction.state.log.num.partitions=3",
                    "group.initial.rebalance.delay.ms=0",
                    "group.min.session.timeout.ms=1000",
                    "auto.create.topics.enable=false");

    private final Path home =
            AcceptanceSupport.cleanDirectory(
                    AcceptanceSupport.workDirectory().resolve("link-migration-kafka"));
    private final MovingProducer producer = new MovingProducer("in");
    private KafkaNodes kafkaNodes;
    private ClusterProcess moldauNodes;
    private LinkedCluster kafka;
    private LinkedCluster moldau;
    private LinkedCluster current;
    private Process streams;
    private int killedMoldauNode;

    @BeforeAll
    void startClusters() {
        var kafkaSettings = new ArrayList<>(SETTINGS);
        kafkaSettings.addAll(
                List.of("broker.session.timeout.ms=4000", "broker.heartbeat.interval.ms=500"));
        kafkaNodes = KafkaNodes.launch(KafkaNodes.JARS, home, NODES, kafkaSettings, List.of());
        moldauNodes =
                AcceptanceSupport.startCluster(
                        "link-migration", NODES, SETTINGS.toArray(String[]::new));
        kafkaNodes.awaitServing();
        kafka = new LinkedCluster(kafkaNodes.bootstrap());
        moldau = new LinkedCluster(moldauNodes.bootstrap());
        awaitBrokers(kafka);
        for (var topic : List.of("in", "out")) {
            TestClients.of(kafka.bootstrap())
                    .createTopic(new NewTopic(topic, PARTITIONS, (short) NODES));
        }
    }

    @AfterAll
    void stopClusters() {
        if (streams != null) {
            streams.destroyForcibly();
        }
        try (var _ = kafkaNodes;
                var _ = moldauNodes) {
            producer.close();
        }
    }

    @Test
    @Order(1)
    void clientsMoveToMoldau() throws Exception {
        // given
        startClients(kafka);
        awaitProgress();
        System.out.print(moldau.run("link create old --from " + kafka.bootstrap()));
        System.out.print(moldau.run("link status old --wait"));
        killOneNodeOfEach(1);

        // when
        var pause = move("link promote old --leave-source-open --timeout 120", moldau);

        // then
        assertComplete(moldau);
        System.out.print(moldau.run("link verify old"));
        assertThat(pause).isLessThan(PAUSE_MAX);
    }

    @Test
    @Order(2)
    void clientsReturnToKafka() throws Exception {
        // given
        kafkaNodes.restart(1);
        moldauNodes.node(killedMoldauNode).start();
        kafkaNodes.awaitServing();
        awaitFullIsr(kafka);
        awaitFullIsr(moldau);
        System.out.print(moldau.run("link reverse old"));
        producer.start(moldau);
        awaitProgress();
        killOneNodeOfEach(2);

        // when
        var pause = move("link reverse old --finish --timeout 120", kafka);

        // then
        assertComplete(kafka);
        System.out.print(moldau.run("link verify old"));
        assertThat(pause).isLessThan(PAUSE_MAX);
    }

    private static void awaitBrokers(LinkedCluster cluster) {
        try (var admin = cluster.admin()) {
            eventually().until(() -> admin.describeCluster().nodes().get().size() == NODES);
        }
    }

    private static void awaitFullIsr(LinkedCluster cluster) {
        try (var admin = cluster.admin()) {
            var all = new ListTopicsOptions().listInternal(true);
            eventually()
                    .ignoreExceptions()
                    .until(() ->
                            admin
                                    .describeTopics(admin.listTopics(all).names().get())
                                    .allTopicNames()
                                    .get()
                                    .values()
                                    .stream()
                                    .flatMap(topic -> topic.partitions().stream())
                                    .allMatch(partition ->
                                            partition.isr().size() == partition.replicas().size()));
        }
    }

    /// The Moldau node is the controller, which also copies the metadata.
    private void killOneNodeOfEach(int kafkaNode) throws Exception {
        try (var admin = moldau.admin()) {
            killedMoldauNode = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
        }
        kafkaNodes.kill(kafkaNode);
        moldauNodes.node(killedMoldauNode).kill();
        awaitProgress();
        awaitProgress();
        System.out.print(moldau.run("link status old --wait"));
    }

    /// Waits until the application has committed more output.
    private void awaitProgress() {
        try (var admin = current.admin()) {
            long before =
                    eventually().ignoreExceptions().until(() -> stableOutput(admin), _ -> true);
            eventually()
                    .ignoreExceptions()
                    .until(() -> stableOutput(admin) >= before + RECORDS_PER_PHASE);
        }
    }

    private static long stableOutput(Admin admin) throws Exception {
        var query = new HashMap<TopicPartition, OffsetSpec>();
        for (int i = 0; i < PARTITIONS; i++) {
            query.put(new TopicPartition("out", i), OffsetSpec.latest());
        }
        return admin
                .listOffsets(query, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                .all()
                .get()
                .values()
                .stream()
                .mapToLong(info -> info.offset())
                .sum();
    }

    /// Stops the clients, runs the cutover and starts them on the other cluster. Returns the time
    /// between two acknowledgements of the producer.
    private Duration move(String command, LinkedCluster to) throws Exception {
        streams.destroy();
        streams.waitFor();
        producer.close();
        long stoppedNanos = producer.lastAckNanos();
        var output = moldau.attempt(command);
        // In a few runs, the controller is killed just while it is writing offsets back.
        if (output.text().contains("has failed during a write to the source")) {
            output = moldau.attempt(command + " --accept offsets");
        }
        System.out.print(output.text());
        assertThat(output.status()).as("%s: %s", command, output.text()).isZero();
        producer.start(to);
        eventually().until(() -> producer.firstAckNanos() != 0);
        var pause = Duration.ofNanos(producer.firstAckNanos() - stoppedNanos);
        startStreams(to);
        System.out.printf("%s: writes paused for %s ms%n", command, pause.toMillis());
        awaitProgress();
        return pause;
    }

    private void startClients(LinkedCluster cluster) throws IOException {
        producer.start(cluster);
        startStreams(cluster);
    }

    private void startStreams(LinkedCluster cluster) throws IOException {
        current = cluster;
        streams = RegroupingStreamsProcess.start(cluster, home);
    }

    /// Checks that the cluster has every acknowledged record once at its offset, and that the
    /// counts of each key are 1, 2, 3 and so on, up to the number of its records.
    private void assertComplete(LinkedCluster cluster) {
        producer.close();
        assertThat(producer.failures()).isEmpty();
        var stored = new HashMap<String, String>();
        cluster.read("in")
                .forEach(record ->
                        stored.put(
                                MovingProducer.positionOf(record.partition(), record.offset()),
                                record.value()));
        assertThat(stored.size()).isEqualTo(producer.sent());
        assertThat(stored.equals(producer.acknowledged()))
                .as("records are at their acknowledged offsets")
                .isTrue();
        eventually()
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> cluster.read("out").size() >= producer.sent());
        var counts = new HashMap<String, Long>();
        var output = cluster.read("out");
        for (var record : output) {
            assertThat(Long.parseLong(record.value()))
                    .as(record.key())
                    .isEqualTo(counts.merge(record.key(), 1L, Long::sum));
        }
        assertThat(output.size()).isEqualTo(producer.sent());
        System.out.printf(
                "%s records at their offsets, %s correct counts%n", stored.size(), output.size());
    }
}
