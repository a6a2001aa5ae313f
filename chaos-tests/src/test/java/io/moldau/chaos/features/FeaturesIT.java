package io.moldau.chaos.features;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.clients.CountingApplication;
import io.moldau.chaos.cluster.ClusterView;
import io.moldau.chaos.console.BrowserScript;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.run.RestProducer;
import io.moldau.cli.CommandResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Uses each feature once on three nodes of the executable, and checks the result with Kafka's
/// clients. A test can run alone, and uses its own topics.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
class FeaturesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private ClusterProcess cluster;
    private ClusterView view;

    @BeforeAll
    void startCluster() {
        cluster =
                AcceptanceSupport.startCluster(
                        "features",
                        3,
                        "balancer.interval.ms=500",
                        "schema.registry.listen=127.0.0.1:0",
                        RestProducer.SETTING,
                        "topic.trash.retention.ms=86400000",
                        "offsets.topic.num.partitions=3",
                        "transaction.state.log.num.partitions=3",
                        "group.streams.initial.rebalance.delay.ms=0");
        view = new ClusterView(cluster.bootstrap());
        view.awaitNodes(3);
        command("balance pause");
    }

    @AfterAll
    void stopCluster() {
        if (cluster != null) {
            view.close();
            cluster.close();
        }
    }

    /// Runs first, because the replicas of other topics would count towards the balance.
    @Test
    @Order(0)
    void theBalancerSpreadsATopicWithItsRecords() throws Exception {
        command("nodes drain 3");
        view.create(new NewTopic("uneven", 6, (short) 1));
        assertThat(replicas("uneven")).doesNotContain(3);
        command("nodes drain 3 --undo");
        produce("uneven", "a", "b", "c", "d", "e", "f");

        command("balance resume");
        try {
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(replicas("uneven"))
                                    .containsExactlyInAnyOrder(1, 1, 2, 2, 3, 3));
        } finally {
            command("balance pause");
        }

        assertThat(read("uneven", 6)).containsExactlyInAnyOrder("a", "b", "c", "d", "e", "f");
    }

    @Test
    void theConsoleShowsAndProducesRecords() throws Exception {
        var script = BrowserScript.named("round-trip.js");
        view.create(new NewTopic("notes", 1, (short) 3));
        produce("notes", "<b>from a client</b>");

        script.run(cluster.adminUri(1), _ -> {});

        assertThat(read("notes", 2)).containsExactly("<b>from a client</b>", "from the console");
    }

    @Test
    void aTopicHasThreeReplicasByDefaultAndOneWithFewerIsNamed() {
        command("topics create usual");
        command("topics create single --replication-factor 1");

        view.awaitIsr("usual", 3);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        CommandResult.of("cluster health -b " + cluster.bootstrap())
                                                .assertSuccess())
                                .contains("topics-at-risk", "single")
                                .doesNotContain("usual"));
    }

    @Test
    void theChecksOfARollingRestartPassInAHealthyCluster() {
        await().atMost(TIMEOUT).untilAsserted(() -> command("nodes check-restart"));

        var result = CommandResult.of("nodes await-safe-to-stop " + cluster.adminUri(1));

        result.assertSuccess();
        assertThat(result.text()).contains("\"waitingHelps\":false");
    }

    @Test
    void aRecordNamesItsSchemaInTheRegistry(@TempDir Path files) throws Exception {
        command(
                "schemas register greetings-value "
                        + Files.writeString(files.resolve("a.avsc"), "{\"type\": \"string\"}"));

        command("topics create greetings -c confluent.value.schema.validation=true");

        command(
                "produce greetings --value-format avro -i "
                        + Files.writeString(files.resolve("values"), "hello"));

        // The ID 1, and the length as a varint.
        assertThat(read("greetings", 1)).containsExactly("\0\0\0\0\1\nhello");
    }

    @Test
    void aTopicWithValidationRejectsARecordWithoutASchemaAndNamesItsClient() {
        command("topics create checked -c confluent.value.schema.validation=true");

        assertThatThrownBy(() -> produce("checked", "plain text"))
                .hasCauseInstanceOf(InvalidRecordException.class);

        assertThat(
                        CommandResult.of("topics invalid-producers -b " + cluster.bootstrap())
                                .assertSuccess())
                .contains("checked", "does not start with a schema id");
    }

    @Test
    void anyNodeProducesOverHttpToThePartitionsOfAll() throws Exception {
        view.create(new NewTopic("posted", 3, (short) 3));

        try (var rest = new RestProducer(cluster.node(1))) {
            var response =
                    rest.send(
                            "posted",
                            """
                            {"partition":0,"value":0},{"partition":1,"value":1},{"partition":2,"value":2}
                            """);
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }

        assertThat(read("posted", 3)).containsExactlyInAnyOrder("0", "1", "2");
    }

    @Test
    void aDeletedTopicIsRestoredWithItsRecords() throws Exception {
        view.create(new NewTopic("drafts", 1, (short) 3));
        produce("drafts", "kept");
        get(view.admin().deleteTopics(List.of("drafts")).all());

        command("topics undelete drafts");

        view.awaitFullIsr("drafts");
        assertThat(read("drafts", 1)).containsExactly("kept");
    }

    @Test
    void aLagMonitorReadsCommittedOffsetsFromTheOffsetsTopic() {
        view.create(new NewTopic("visits", 1, (short) 3));
        var offsets = Map.of(new TopicPartition("visits", 0), new OffsetAndMetadata(7, "note"));
        get(view.admin().alterConsumerGroupOffsets("monitored", offsets).all());

        try (var reader = new OffsetsTopicReader(cluster.bootstrap(), "")) {
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .untilAsserted(
                            () -> assertThat(reader.poll()).containsEntry("monitored", offsets));
        }
    }

    @Test
    void aStreamsGroupCountsEachRecordOnce() throws Exception {
        try (var application = new CountingApplication(cluster, "4.4.0")) {
            application.send(200);

            application.startInstance();

            application.assertCountedOnce();
        }
    }

    @Test
    void aShareGroupRedeliversAReleasedRecordAndKeepsARejectedOne() throws Exception {
        view.create(new NewTopic("mails", 1, (short) 3));
        command("topics create dlq.mails --config errors.deadletterqueue.group.enable=true");
        command(
                "configs set group mails errors.deadletterqueue.topic.name=dlq.mails errors.deadletterqueue.copy.record.enable=true");
        produce("mails", "undeliverable");
        try (var consumer = shareConsumer("mails")) {
            consumer.acknowledge(next(consumer), AcknowledgeType.RELEASE);
            var again = next(consumer);
            consumer.acknowledge(again, AcknowledgeType.REJECT);
            consumer.commitSync();

            assertThat(again.deliveryCount()).contains((short) 2);
            assertThat(read("dlq.mails", 1)).containsExactly("undeliverable");
        }

        command("groups redrive mails --execute");

        assertThat(read("mails", 2)).containsExactly("undeliverable", "undeliverable");
    }

    /// The reassignment changes the leader epoch, but not the leader.
    @Test
    void aShareConsumerAcknowledgesARecordThatItAcquiredBeforeAReplicaWasRemoved()
            throws Exception {
        view.create(new NewTopic("jobs", Map.of(0, List.of(1, 2, 3))));
        produce("jobs", "first");
        try (var consumer = shareConsumer("jobs")) {
            var held = next(consumer);

            var target = Optional.of(new NewPartitionReassignment(List.of(1, 3)));
            get(
                    view.admin()
                            .alterPartitionReassignments(
                                    Map.of(new TopicPartition("jobs", 0), target))
                            .all());
            view.awaitIsr("jobs", 2);
            produce("jobs", "second");
            consumer.acknowledge(held);

            assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());
            assertThat(next(consumer).value()).isEqualTo("second");
        }
    }

    /// Runs last, because only one node remains.
    @Test
    @Order(Integer.MAX_VALUE)
    void oneNodeIsRecoveredWithRecordsAndOffsets() throws Exception {
        // given
        var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1));
        view.create(
                new NewTopic("orders", 3, (short) 3).configs(Map.of("min.insync.replicas", "1")));
        produce("orders", "a", "b", "c");
        get(view.admin().alterConsumerGroupOffsets("billing", offsets).all());
        var survivor = cluster.node(view.coordinator("billing"));
        cluster.nodes().forEach(BrokerProcess::kill);

        // when
        var recovery = CliInvocation.run("recover", "--data", survivor.data().toString(), "--yes");
        assertThat(recovery.exitStatus()).as(recovery.output()).isZero();
        survivor.start();

        // then
        produce("orders", "d");
        assertThat(read("orders", 4)).containsExactlyInAnyOrder("a", "b", "c", "d");
        assertThat(
                        get(
                                view.admin()
                                        .listConsumerGroupOffsets("billing")
                                        .partitionsToOffsetAndMetadata()))
                .isEqualTo(offsets);
    }

    private List<Integer> replicas(String topic) {
        return view.partitions(topic).stream()
                .flatMap(partition -> partition.replicas().stream())
                .map(Node::id)
                .toList();
    }

    private void command(String line) {
        CommandResult.of(line + " -b " + cluster.bootstrap()).assertSuccess();
    }

    /// Sends one value to each partition, from the first on.
    private void produce(String topic, String... values) throws Exception {
        try (var producer = AcceptanceSupport.clients(cluster).producer()) {
            for (int partition = 0; partition < values.length; partition++) {
                producer.send(new ProducerRecord<>(topic, partition, null, values[partition]))
                        .get();
            }
        }
    }

    /// Reads at least `count` values from the start, in a new group of the consumer protocol.
    private List<String> read(String topic, int count) {
        var values = new ArrayList<String>();
        try (var consumer =
                AcceptanceSupport.clients(cluster)
                        .with(
                                Map.of(
                                        "group.id",
                                        "reader-of-" + topic,
                                        "group.protocol",
                                        "consumer",
                                        "auto.offset.reset",
                                        "earliest",
                                        "fetch.max.wait.ms",
                                        50))
                        .consumer()) {
            consumer.subscribe(List.of(topic));
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .untilAsserted(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> values.add(record.value()));
                        assertThat(values).hasSizeGreaterThanOrEqualTo(count);
                    });
        }
        return values;
    }

    /// Returns a member of the share group that has the name of its topic.
    private KafkaShareConsumer<String, String> shareConsumer(String topic) {
        command("configs set group " + topic + " share.auto.offset.reset=earliest");
        var consumer =
                AcceptanceSupport.clients(cluster)
                        .with(Map.of("group.id", topic, "share.acknowledgement.mode", "explicit"))
                        .shareConsumer();
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private static ConsumerRecord<String, String> next(
            KafkaShareConsumer<String, String> consumer) {
        return await("a record")
                .atMost(TIMEOUT)
                .pollInSameThread()
                .until(() -> consumer.poll(Duration.ofMillis(100)), records -> !records.isEmpty())
                .iterator()
                .next();
    }
}
