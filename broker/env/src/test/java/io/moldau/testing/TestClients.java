package io.moldau.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Creates Java clients of one cluster, which the caller closes, and sends the requests with which
/// most tests begin and end. Keys and values are strings, unless a method says bytes. Immutable.
public final class TestClients {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// Closing a consumer waits for its last fetch, so that one must be short.
    private static final Map<String, Object> READER =
            Map.of(
                    "fetch.max.wait.ms",
                    10,
                    "allow.auto.create.topics",
                    false,
                    "auto.offset.reset",
                    "earliest");

    private final Map<String, Object> settings;

    private TestClients(Map<String, Object> settings) {
        this.settings = settings;
    }

    public static TestClients of(String bootstrap) {
        return of(Map.of("bootstrap.servers", bootstrap));
    }

    public static TestClients of(Map<?, ?> settings) {
        return new TestClients(Map.of()).with(settings);
    }

    public TestClients with(Map<?, ?> overrides) {
        var all = settings();
        overrides.forEach((name, value) -> all.put(name.toString(), value));
        return new TestClients(all);
    }

    public TestClients with(String name, Object value) {
        return with(Map.of(name, value));
    }

    public TestClients readCommitted() {
        return with("isolation.level", "read_committed");
    }

    /// Returns a copy, which the caller may change.
    public Map<String, Object> settings() {
        return new HashMap<>(settings);
    }

    public Admin admin() {
        return Admin.create(settings);
    }

    public KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    public KafkaProducer<byte[], byte[]> bytesProducer() {
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    public KafkaConsumer<String, String> consumer() {
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    public KafkaConsumer<byte[], byte[]> bytesConsumer() {
        return new KafkaConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    public KafkaShareConsumer<String, String> shareConsumer() {
        return new KafkaShareConsumer<>(
                settings, new StringDeserializer(), new StringDeserializer());
    }

    public KafkaShareConsumer<byte[], byte[]> bytesShareConsumer() {
        return new KafkaShareConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /// Like [#createTopic(NewTopic)], with one replica.
    public void createTopic(String name, int partitions) {
        createTopic(new NewTopic(name, partitions, (short) 1));
    }

    /// Creates a topic and waits until the leaders of all its partitions serve requests.
    ///
    /// Kafka advertises a leader before that leader is ready. If a producer's first batch arrives
    /// too early and its second does not, its sequence numbers are permanently out of order, and a
    /// test would fail through no fault of the client.
    public void createTopic(NewTopic topic) {
        var queries = new HashMap<TopicPartition, OffsetSpec>();
        for (int index = 0; index < topic.numPartitions(); index++) {
            queries.put(new TopicPartition(topic.name(), index), OffsetSpec.latest());
        }
        try (var admin = admin()) {
            get(admin.createTopics(List.of(topic)).all());
            await(topic.name() + " has leaders")
                    .atMost(Duration.ofSeconds(30))
                    .pollInterval(POLL_INTERVAL)
                    .ignoreExceptions()
                    .until(() -> get(admin.listOffsets(queries).all()).size() == queries.size());
        }
    }

    /// Returns the records from the start of the partitions to their current end.
    public List<ConsumerRecord<String, String>> read(TopicPartition... partitions) {
        return read(_ -> List.of(partitions));
    }

    /// Like [#read(TopicPartition...)], for all partitions of a topic, which must exist.
    public List<ConsumerRecord<String, String>> read(String topic) {
        return read(consumer ->
                consumer.partitionsFor(topic).stream()
                        .map(each -> new TopicPartition(topic, each.partition()))
                        .toList());
    }

    private List<ConsumerRecord<String, String>> read(
            Function<KafkaConsumer<?, ?>, List<TopicPartition>> selector) {
        var records = new ArrayList<ConsumerRecord<String, String>>();

        try (var consumer = with(READER).consumer()) {
            var partitions = selector.apply(consumer);
            assertThat(partitions).as("the partitions to read").isNotEmpty();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions);
            await("the records of " + partitions)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(TIMEOUT)
                    .until(() -> {
                        consumer.poll(POLL_INTERVAL).forEach(records::add);
                        return partitions.stream()
                                .allMatch(each -> consumer.position(each) >= ends.get(each));
                    });
        }
        return records;
    }

    public List<String> readValues(String topic, int partition) {
        return read(new TopicPartition(topic, partition)).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    /// Commits an offset of a group that has no members.
    public void commit(String group, TopicPartition partition, long offset) {
        try (var admin = admin()) {
            get(
                    admin.alterConsumerGroupOffsets(
                                    group, Map.of(partition, new OffsetAndMetadata(offset)))
                            .all());
        }
    }

    /// Like [#commit(String, TopicPartition, long)], for partition 0.
    public void commit(String group, String topic, long offset) {
        commit(group, new TopicPartition(topic, 0), offset);
    }

    public void configureGroup(String group, Map<String, String> configs) {
        var changes =
                configs.entrySet().stream()
                        .map(config ->
                                new AlterConfigOp(
                                        new ConfigEntry(config.getKey(), config.getValue()),
                                        AlterConfigOp.OpType.SET))
                        .toList();
        try (var admin = admin()) {
            get(
                    admin.incrementalAlterConfigs(
                                    Map.of(
                                            new ConfigResource(ConfigResource.Type.GROUP, group),
                                            changes))
                            .all());
        }
    }

    /// @throws IllegalStateException whose cause is the failure of the request
    public static <T> T get(KafkaFuture<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
