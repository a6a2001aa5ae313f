package io.moldau.chaos.features;

import static io.moldau.testing.TestClients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.chaos.cluster.ClusterView;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.chaos.tools.KafkaTools;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Compares `__consumer_offsets` with OffsetFetch after random changes and kills of its leaders,
/// both for a reader that follows the topic and for Kafka's formatters.
///
/// System property: `moldau.offsets.seed` (default 1).
@Tag(Tier.FULL)
@Timeout(600)
class OffsetsTopicIT {
    private static final String OFFSETS = Topic.GROUP_METADATA_TOPIC_NAME;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int PARTITIONS = 4;
    private static final int OFFSETS_PARTITIONS = 3;
    private static final int GROUPS = 8;

    private final Random random = new Random(Long.getLong("moldau.offsets.seed", 1));
    private ClusterProcess cluster;
    private ClusterView view;

    private void startCluster(int replicationFactor) {
        cluster =
                AcceptanceSupport.cluster(
                        "offsets-topic-" + replicationFactor,
                        3,
                        "offsets.topic.replication.factor=" + replicationFactor,
                        "offsets.topic.num.partitions=" + OFFSETS_PARTITIONS,
                        "transaction.state.log.num.partitions=3",
                        "topic.trash.retention.ms=86400000",
                        "group.initial.rebalance.delay.ms=0",
                        "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector");
        for (int id = 1; id <= 3; id++) {
            cluster.node(id).addArguments("--override", "broker.rack=rack" + id);
        }
        cluster.start();
        view = new ClusterView(cluster.bootstrap());
        view.awaitNodes(3);
        view.create(new NewTopic("orders", PARTITIONS, (short) 3));
        view.create(new NewTopic("drafts", PARTITIONS, (short) 3));
    }

    @AfterEach
    void stopCluster() {
        if (view != null) {
            view.close();
        }
        cluster.close();
    }

    @Test
    void theLastValueOfEachKeyEqualsOffsetFetch() throws Exception {
        startCluster(3);
        changeRandomly();
        assertThat(storedBytes()).as("bytes before the first reader").isZero();

        try (var classic = member("classic");
                var consumer = member("consumer");
                var reader = new OffsetsTopicReader(cluster.bootstrap(), "rack1")) {
            awaitCopied(reader);
            for (int round = 0; round < 3; round++) {
                killCoordinator(reader);
                classic.commitSync(randomOffset());
                consumer.commitSync(randomOffset());
            }
            get(view.admin().deleteTopics(List.of("drafts")).all());
            awaitCopied(reader);
            var session =
                    new CliSession(InputStream.nullInputStream(), System.out, System.err, false);
            assertThat(Main.run(session, "topics", "undelete", "drafts", "-b", cluster.bootstrap()))
                    .isZero();
            awaitCopied(reader);

            assertFormatted();
        }
    }

    @Test
    void aReplicaThatLacksRecordsCoordinatesGroupsAndCompletesTheCopy() {
        startCluster(2);
        get(view.admin().alterConsumerGroupOffsets("g", randomOffset()).all());
        var partition = view.partitions(OFFSETS).get("g".hashCode() % OFFSETS_PARTITIONS);
        var leader = cluster.node(partition.replicas().getFirst().id());
        var follower = cluster.node(partition.replicas().getLast().id());
        follower.kill();
        view.awaitNodes(2);
        awaitCopiedForNewReader();

        leader.kill();
        follower.start();
        view.awaitLeader(OFFSETS, partition.partition(), partition.replicas().getLast().id());

        get(view.admin().alterConsumerGroupOffsets("g", randomOffset()).all());
        awaitCopiedForNewReader();
        leader.start();
        view.awaitFullIsr(OFFSETS);
    }

    private void awaitCopiedForNewReader() {
        try (var reader = new OffsetsTopicReader(cluster.bootstrap(), "")) {
            awaitCopied(reader);
        }
    }

    /// The coordinator has no time to write the tombstones of the last deletion.
    private void killCoordinator(OffsetsTopicReader reader) {
        var doomed = "doomed-" + random.nextInt(100);
        get(view.admin().alterConsumerGroupOffsets(doomed, randomOffset()).all());
        awaitCopied(reader);
        changeRandomly();
        var coordinator = cluster.node(view.coordinator(doomed));
        get(view.admin().deleteConsumerGroups(List.of(doomed)).all());
        coordinator.kill();
        view.awaitNodes(2);
        changeRandomly();
        awaitCopied(reader);
        coordinator.start();
        view.awaitFullIsr(OFFSETS);
    }

    private void changeRandomly() {
        var admin = view.admin();
        try (var producer =
                AcceptanceSupport.clients(cluster).with("transactional.id", "app").producer()) {
            producer.initTransactions();
            for (int step = 0; step < 25; step++) {
                var group = "group-" + random.nextInt(GROUPS);
                get(admin.alterConsumerGroupOffsets(group, randomOffset()).all());
                switch (random.nextInt(8)) {
                    case 0 -> get(admin.deleteConsumerGroups(List.of(group)).all());
                    case 1, 2 ->
                            get(
                                    admin.deleteConsumerGroupOffsets(group, randomOffset().keySet())
                                            .all());
                    case 3, 4, 5 -> transact(producer, group);
                    default -> {}
                }
            }
        }
    }

    private void transact(KafkaProducer<String, String> producer, String group) {
        try (var consumer = consumer(group, "classic")) {
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(randomOffset(), consumer.groupMetadata());
        }
        if (random.nextBoolean()) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    private Map<TopicPartition, OffsetAndMetadata> randomOffset() {
        return Map.of(
                new TopicPartition(
                        random.nextBoolean() ? "orders" : "drafts", random.nextInt(PARTITIONS)),
                new OffsetAndMetadata(
                        random.nextInt(1_000),
                        Optional.of(random.nextInt(2) - 1),
                        "é" + random.nextInt(10)));
    }

    private KafkaConsumer<String, String> consumer(String group, String protocol) {
        return AcceptanceSupport.clients(cluster)
                .with(
                        Map.of(
                                "group.id",
                                group,
                                "client.id",
                                group,
                                "group.protocol",
                                protocol,
                                "enable.auto.commit",
                                false,
                                "max.poll.interval.ms",
                                600_000))
                .consumer();
    }

    /// Returns the only member of a group that has the name of its protocol.
    private KafkaConsumer<String, String> member(String protocol) {
        var member = consumer(protocol, protocol);
        member.subscribe(List.of("orders"));
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .until(() ->
                        member.poll(Duration.ofMillis(100)).isEmpty()
                                && !member.assignment().isEmpty());
        return member;
    }

    private void awaitCopied(OffsetsTopicReader reader) {
        var expected = fetchOffsets();
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .untilAsserted(() -> assertThat(reader.poll()).isEqualTo(expected));
    }

    private Map<String, Map<TopicPartition, OffsetAndMetadata>> fetchOffsets() {
        var offsets = new HashMap<String, Map<TopicPartition, OffsetAndMetadata>>();
        for (var group : get(view.admin().listGroups().all())) {
            offsets.put(
                    group.groupId(),
                    get(
                            view.admin()
                                    .listConsumerGroupOffsets(group.groupId())
                                    .partitionsToOffsetAndMetadata()));
        }
        offsets.values().removeIf(Map::isEmpty);
        return offsets;
    }

    /// Unlike a request for the end offsets, this does not start the copy.
    private long storedBytes() {
        return get(view.admin().describeLogDirs(List.of(1, 2, 3)).allDescriptions())
                .values()
                .stream()
                .flatMap(directories -> directories.values().stream())
                .flatMap(directory -> directory.replicaInfos().entrySet().stream())
                .filter(replica -> replica.getKey().topic().equals(OFFSETS))
                .mapToLong(replica -> replica.getValue().size())
                .sum();
    }

    private long recordCount(int index) {
        var partition = new TopicPartition(OFFSETS, index);
        var ends = view.admin().listOffsets(Map.of(partition, OffsetSpec.latest()));
        return get(ends.partitionResult(partition)).offset();
    }

    private void assertFormatted() throws IOException {
        var offsets = new ArrayList<JsonNode>();
        var groups = new ArrayList<JsonNode>();
        long total = 0;
        for (int i = 0; i < OFFSETS_PARTITIONS; i++) {
            long count = recordCount(i);
            offsets.addAll(format("OffsetsMessageFormatter", i, count));
            groups.addAll(format("GroupMetadataMessageFormatter", i, count));
            total += count;
        }

        assertThat(offsets.size() + groups.size()).isEqualTo(total);
        var decoded = new HashMap<String, Map<TopicPartition, OffsetAndMetadata>>();
        lastValues(offsets)
                .forEach((key, value) ->
                        decoded.computeIfAbsent(key.get("group").asText(), _ -> new HashMap<>())
                                .put(
                                        new TopicPartition(
                                                key.get("topic").asText(),
                                                key.get("partition").asInt()),
                                        new OffsetAndMetadata(
                                                value.get("offset").asLong(),
                                                Optional.of(value.get("leaderEpoch").asInt()),
                                                value.get("metadata").asText())));
        assertThat(decoded).isNotEmpty().isEqualTo(fetchOffsets());
        var members = new HashMap<String, JsonNode>();
        lastValues(groups)
                .forEach((key, value) ->
                        members.put(key.get("group").asText(), value.get("members")));
        assertThat(members.keySet())
                .containsAll(decoded.keySet())
                .noneMatch(group -> group.startsWith("doomed"));
        for (var group : List.of("classic", "consumer")) {
            assertThat(members.get(group)).hasSize(1);
            var member = members.get(group).get(0);
            var assignment = ByteBuffer.wrap(member.get("assignment").binaryValue());
            assertThat(member.get("clientId").asText()).isEqualTo(group);
            assertThat(ConsumerProtocol.deserializeAssignment(assignment).partitions())
                    .hasSize(PARTITIONS)
                    .allMatch(partition -> partition.topic().equals("orders"));
        }
    }

    /// With `--partition`, the tool joins no group, which would add records.
    private List<JsonNode> format(String formatter, int partition, long count) throws IOException {
        var arguments =
                "--bootstrap-server %s --topic %s --partition %s --offset earliest --max-messages %s --formatter org.apache.kafka.tools.consumer.%s"
                        .formatted(cluster.bootstrap(), OFFSETS, partition, count, formatter);
        var result =
                new KafkaTools("4.3.1")
                        .run("kafka-console-consumer", List.of(arguments.split(" ", -1)), "");
        assertThat(result.exitStatus()).as(result.errors()).isZero();
        try (var values =
                new ObjectMapper()
                        .readerFor(JsonNode.class)
                        .<JsonNode>readValues(result.output())) {
            return values.readAll();
        }
    }

    private static Map<JsonNode, JsonNode> lastValues(List<JsonNode> records) {
        var values = new HashMap<JsonNode, JsonNode>();
        for (var record : records) {
            var value = record.get("value");
            assertThat(value.isNull() || value.get("version").asInt() == 3)
                    .as("version 3: %s", record)
                    .isTrue();
            values.compute(record.at("/key/data"), (_, _) -> value.get("data"));
        }
        return values;
    }
}
