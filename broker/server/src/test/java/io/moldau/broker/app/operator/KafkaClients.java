package io.moldau.broker.app.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.operator.ModelTopic.Entry;
import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Kafka's own clients of one cluster. One idempotent producer writes all records.
final class KafkaClients implements AutoCloseable {
    private final Map<String, Object> settings;
    private final Admin admin;
    private final KafkaProducer<String, String> producer;

    KafkaClients(String bootstrap) {
        settings =
                Map.of(
                        "bootstrap.servers", bootstrap,
                        "retry.backoff.ms", 10,
                        "retry.backoff.max.ms", 100,
                        "reconnect.backoff.ms", 10,
                        "reconnect.backoff.max.ms", 100,
                        "enable.metrics.push", false,
                        "metric.reporters", "",
                        "linger.ms", 0,
                        "fetch.max.wait.ms", 20,
                        "auto.offset.reset", "earliest");
        admin = Admin.create(settings);
        producer = TestClients.of(settings).producer();
    }

    /// Returns the acknowledged offset.
    long produce(String topic, String value, long timestampMs) throws Exception {
        return producer.send(new ProducerRecord<>(topic, 0, timestampMs, null, value))
                .get(Patience.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .offset();
    }

    long localStartOffset(String topic) throws ExecutionException, InterruptedException {
        var partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    void assertTopics(Iterable<String> names) {
        Patience.eventually(() ->
                assertThat(admin.listTopics().names().get())
                        .containsExactlyInAnyOrderElementsOf(names));
    }

    /// Reads the topics with a new consumer.
    void assertRecords(List<ModelTopic> topics) {
        var partitions = topics.stream().map(each -> new TopicPartition(each.name(), 0)).toList();
        var read = new HashMap<String, List<String>>();
        topics.forEach(topic -> read.put(topic.name(), new ArrayList<>()));
        var deserializer = new StringDeserializer();
        try (var consumer = new KafkaConsumer<>(settings, deserializer, deserializer)) {
            consumer.assign(partitions);
            var ends = consumer.endOffsets(partitions);
            long deadlineNanos = System.nanoTime() + Patience.TIMEOUT.toNanos();
            while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))
                    && System.nanoTime() - deadlineNanos < 0) {
                for (var record : consumer.poll(Duration.ofMillis(50))) {
                    read.get(record.topic()).add(record.offset() + "=" + record.value());
                }
            }
            for (var topic : topics) {
                assertThat(read.get(topic.name()))
                        .as("the records of %s", topic.name())
                        .isEqualTo(topic.entries().stream().map(Entry::toString).toList());
                assertThat(ends.get(new TopicPartition(topic.name(), 0)))
                        .as("the end offset of %s", topic.name())
                        .isEqualTo(topic.endOffset());
            }
        }
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
    }
}
