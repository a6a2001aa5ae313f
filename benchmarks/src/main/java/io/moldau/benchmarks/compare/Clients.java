package io.moldau.benchmarks.compare;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Creates the clients and topics of one workload, and closes the clients afterwards.
public final class Clients implements AutoCloseable {
    static final String TOPIC_PREFIX = "bench-";
    static final int TIMEOUT_S = 300;
    static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

    private final String bootstrapServers;
    private final Options options;
    private final Admin admin;
    private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
    private final List<KafkaConsumer<byte[], byte[]>> consumers = new ArrayList<>();

    public Clients(String bootstrapServers, Options options) {
        this.bootstrapServers = bootstrapServers;
        this.options = options;
        // The short backoff matters because startup is timed through this client.
        var timeouts =
                Map.of(
                        "default.api.timeout.ms", TIMEOUT_S * 1000,
                        "request.timeout.ms", 60_000,
                        "reconnect.backoff.max.ms", 50);
        this.admin = Admin.create(settings(timeouts));
    }

    String bootstrapServers() {
        return bootstrapServers;
    }

    Map<String, Object> settings(Map<String, ?> specific) {
        var settings = new HashMap<String, Object>(specific);
        settings.put("bootstrap.servers", bootstrapServers);
        if (options.tls) {
            settings.putAll(options.certificate.orElseThrow().clientSettings());
        }
        settings.putAll(options.clientSettings);
        return settings;
    }

    public Admin admin() {
        return admin;
    }

    /// Creates a producer with the client's defaults, which include idempotence and `acks=all`.
    public KafkaProducer<byte[], byte[]> producer(Map<String, ?> specific) {
        var settings = settings(specific);
        settings.putIfAbsent("delivery.timeout.ms", TIMEOUT_S * 1000);
        settings.putIfAbsent("max.block.ms", TIMEOUT_S * 1000);
        var producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        producers.add(producer);
        return producer;
    }

    /// Creates a consumer that is positioned at the start of the partitions and has not fetched
    /// yet.
    public KafkaConsumer<byte[], byte[]> consumer(
            List<TopicPartition> partitions, Map<String, ?> specific) {
        var consumer =
                new KafkaConsumer<>(
                        settings(specific),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer());
        consumers.add(consumer);
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        partitions.forEach(consumer::position);
        return consumer;
    }

    /// Creates a share consumer, which the caller must close.
    KafkaShareConsumer<byte[], byte[]> shareConsumer(Map<String, ?> specific) {
        return new KafkaShareConsumer<>(
                settings(specific), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    static String newTopicName() {
        return TOPIC_PREFIX + Long.toHexString(ThreadLocalRandom.current().nextLong());
    }

    public static List<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    NewTopic newTopic(String name, int partitions) {
        return new NewTopic(name, partitions, (short) options.nodes);
    }

    /// Creates a topic with a replica on each node and waits until all replicas are in sync.
    String createTopic(int partitions) throws Exception {
        return createTopic(partitions, Map.of());
    }

    public String createTopic(int partitions, Map<String, String> configs) throws Exception {
        var topic = newTopicName();
        admin.createTopics(List.of(newTopic(topic, partitions).configs(configs))).all().get();
        awaitInSync(topic);
        awaitLogs(partitions(topic, partitions));
        return topic;
    }

    /// Waits until the leaders have created their logs. If Kafka rejects a producer's first batch
    /// because the log does not exist yet, it accepts the second one, and the producer retries the
    /// first one until it times out.
    public void awaitLogs(List<TopicPartition> partitions) throws Exception {
        var latest = new HashMap<TopicPartition, OffsetSpec>();
        partitions.forEach(partition -> latest.put(partition, OffsetSpec.latest()));
        await(
                "the leaders of " + partitions.getFirst().topic(),
                () -> admin.listOffsets(latest).all().get().size() == latest.size());
    }

    public void alterTopic(String topic, String name, String value, AlterConfigOp.OpType type)
            throws ExecutionException, InterruptedException {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        var change = new AlterConfigOp(new ConfigEntry(name, value), type);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    void deleteTopics(List<String> topics) throws ExecutionException, InterruptedException {
        admin.deleteTopics(topics).all().get();
    }

    void awaitAllNodes() throws Exception {
        await(
                "all nodes to register",
                () -> admin.describeCluster().nodes().get().size() == options.nodes);
    }

    void awaitInSync(String topic) throws Exception {
        awaitPartitions(List.of(topic), partition -> partition.isr().size() == options.nodes);
    }

    void awaitPartitions(List<String> topics, Predicate<TopicPartitionInfo> ready)
            throws Exception {
        await(
                "the partitions of " + topics,
                () ->
                        admin.describeTopics(topics).allTopicNames().get().values().stream()
                                .allMatch(topic -> topic.partitions().stream().allMatch(ready)));
    }

    /// Polls a condition until it holds. A retriable error counts as false.
    public static void await(String subject, Callable<Boolean> condition) throws Exception {
        await(subject, Duration.ofMillis(20), condition);
    }

    static void await(String subject, Duration interval, Callable<Boolean> condition)
            throws Exception {
        long startNs = System.nanoTime();
        var timeout = new TimeoutException("timed out waiting for " + subject);
        ExecutionException lastError = null;
        while (Measurement.secondsSince(startNs) < TIMEOUT_S) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof RetriableException)) {
                    throw e;
                }
                lastError = e;
            }
            Thread.sleep(interval);
        }
        timeout.initCause(lastError);
        throw timeout;
    }

    /// Fails the workload unless the topic has this number of records.
    public void expectRecords(String topic, int partitions, long expected) {
        Measurement.expect(
                "records in the topic", expected, recordCount(partitions(topic, partitions)));
    }

    /// Returns the sum of the partitions' end offsets.
    public long recordCount(List<TopicPartition> partitions) {
        return consumer(List.of(), Map.of()).endOffsets(partitions).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    /// Reads the consumer's partitions up to their current end and returns the number of records.
    public static long readToEnd(
            KafkaConsumer<byte[], byte[]> consumer, Consumer<ConsumerRecord<byte[], byte[]>> action)
            throws TimeoutException {
        var ends = consumer.endOffsets(consumer.assignment());
        long count = 0;
        long progressNs = System.nanoTime();
        while (ends.entrySet().stream()
                .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
            var records = consumer.poll(POLL_TIMEOUT);
            records.forEach(action);
            count += records.count();
            if (!records.isEmpty()) {
                progressNs = System.nanoTime();
            } else if (Measurement.secondsSince(progressNs) > TIMEOUT_S) {
                throw new TimeoutException("timed out reading up to " + ends);
            }
        }
        return count;
    }

    @Override
    public void close() {
        // An interrupted thread cannot close clients.
        boolean interrupted = Thread.interrupted();
        admin.close(Duration.ZERO);
        producers.forEach(producer -> producer.close(Duration.ZERO));
        consumers.forEach(consumer -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
