package io.moldau.broker.app;

import static org.awaitility.Awaitility.await;

import io.moldau.testing.LiveFiles;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/// Real clients for tiered topics of one partition, whose segments hold ten numbered records.
record TieredClients(String bootstrap, Admin admin) implements AutoCloseable {
    static final int RECORD_BYTES = 100_000;

    static TieredClients of(BrokerNode... nodes) {
        var addresses = new ArrayList<String>();
        for (var node : nodes) {
            addresses.add("127.0.0.1:" + node.listeners().getFirst().port());
        }
        var bootstrap = String.join(",", addresses);
        return new TieredClients(bootstrap, TestClients.of(bootstrap).admin());
    }

    /// Creates the directory of a store, and returns the settings of a node that uses it.
    static Map<String, String> settings(Path store) throws IOException {
        return Map.of(
                "remote.storage.url",
                Files.createDirectories(store).toUri().toString(),
                "remote.log.manager.task.interval.ms",
                "20",
                "remote.storage.deletion.recheck.ms",
                "0",
                "remote.storage.cache.bytes",
                "8388608");
    }

    static Map<String, String> topicSettings(String... overrides) {
        var settings =
                new HashMap<>(
                        Map.of(
                                "remote.storage.enable",
                                "true",
                                "segment.bytes",
                                "1048576",
                                "local.retention.bytes",
                                "1",
                                "retention.ms",
                                "-1",
                                "file.delete.delay.ms",
                                "0"));
        for (var override : overrides) {
            settings.put(override.split("=", 2)[0], override.split("=", 2)[1]);
        }
        return settings;
    }

    void create(String topic, List<Integer> replicas, String... overrides) throws Exception {
        admin.createTopics(
                        List.of(
                                new NewTopic(topic, Map.of(0, replicas))
                                        .configs(topicSettings(overrides))))
                .all()
                .get();
    }

    void alter(ConfigResource.Type type, String name, String... settings) throws Exception {
        var changes = new ArrayList<AlterConfigOp>();
        for (var setting : settings) {
            changes.add(
                    new AlterConfigOp(
                            new ConfigEntry(setting.split("=", 2)[0], setting.split("=", 2)[1]),
                            AlterConfigOp.OpType.SET));
        }
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), changes)).all().get();
    }

    KafkaProducer<Integer, byte[]> producer(Map<String, Object> overrides) {
        var settings = new HashMap<>(overrides);
        settings.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(settings, new IntegerSerializer(), new ByteArraySerializer());
    }

    static ProducerRecord<Integer, byte[]> record(String topic, int number, long timestampMs) {
        return new ProducerRecord<>(topic, 0, timestampMs, number, new byte[RECORD_BYTES]);
    }

    /// Writes the records `from` up to `to`.
    void produce(String topic, int from, int to) throws Exception {
        try (var producer = producer(Map.of("linger.ms", 0))) {
            for (int i = from; i < to; i++) {
                producer.send(record(topic, i, System.currentTimeMillis())).get();
            }
        }
    }

    KafkaConsumer<Integer, byte[]> consumer(String topic) {
        var consumer =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap,
                                "isolation.level",
                                "read_committed",
                                "auto.offset.reset",
                                "none",
                                "fetch.max.wait.ms",
                                100),
                        new IntegerDeserializer(),
                        new ByteArrayDeserializer());
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        consumer.seekToBeginning(List.of());
        return consumer;
    }

    /// Returns the numbers of all committed records.
    List<Integer> readAll(String topic) {
        var numbers = new ArrayList<Integer>();
        var partition = new TopicPartition(topic, 0);
        try (var consumer = consumer(topic)) {
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> numbers.add(record.key()));
                return consumer.position(partition) >= end;
            });
        }
        return numbers;
    }

    ListOffsetsResultInfo lookUp(String topic, OffsetSpec spec) throws Exception {
        var partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, spec)).partitionResult(partition).get();
    }

    long offset(String topic, OffsetSpec spec) throws Exception {
        return lookUp(topic, spec).offset();
    }

    void awaitLocalStart(String topic, long offsetMin) {
        until(() -> offset(topic, OffsetSpec.earliestLocal()) >= offsetMin);
    }

    static void until(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(90))
                .ignoreException(UncheckedIOException.class)
                .until(condition);
    }

    /// Returns the files of the objects under `directory`, in the order of their keys.
    static List<Path> objects(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        return LiveFiles.list(directory).stream()
                .filter(file -> !directory.relativize(file).toString().startsWith("."))
                .toList();
    }

    static List<Path> segments(Path store, BrokerNode node, String topic) throws IOException {
        var id = node.image().topic(topic).id().toString();
        return objects(store).stream()
                .filter(file ->
                        file.toString().contains(id) && file.toString().endsWith(".segment"))
                .toList();
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
