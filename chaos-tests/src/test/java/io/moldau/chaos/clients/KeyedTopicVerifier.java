package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.LiveFiles;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.FileRecords;

/// Reads and verifies a topic that a driver filled with records 0 to n-1, using the latest Java
/// client.
final class KeyedTopicVerifier {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private KeyedTopicVerifier() {}

    static List<ConsumerRecord<String, String>> read(String bootstrap, String topic) {
        return read(bootstrap, topic, "read_uncommitted", -1);
    }

    /// Reads `count` committed records. The count cannot be derived from the end offsets, because
    /// transaction markers also occupy offsets.
    static List<ConsumerRecord<String, String>> readCommitted(
            String bootstrap, String topic, int count) {
        return read(bootstrap, topic, "read_committed", count);
    }

    /// Returns a consumer that reads all partitions of the topic from the beginning.
    static KafkaConsumer<String, String> consumerOf(
            String bootstrap, String topic, String isolation) {
        var consumer =
                TestClients.of(bootstrap)
                        .with(Map.of("auto.offset.reset", "earliest", "isolation.level", isolation))
                        .consumer();
        consumer.assign(
                consumer.partitionsFor(topic).stream()
                        .map(info -> new TopicPartition(topic, info.partition()))
                        .toList());
        return consumer;
    }

    private static List<ConsumerRecord<String, String>> read(
            String bootstrap, String topic, String isolation, int count) {
        try (var consumer = consumerOf(bootstrap, topic, isolation)) {
            long expected =
                    count >= 0
                            ? count
                            : consumer.endOffsets(consumer.assignment()).values().stream()
                                    .mapToLong(Long::longValue)
                                    .sum();
            var records = new ArrayList<ConsumerRecord<String, String>>();
            for (long startNanos = System.nanoTime(); records.size() < expected; ) {
                consumer.poll(POLL).forEach(records::add);
                if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                    throw new AssertionError(
                            "%s: read %s of %s records".formatted(topic, records.size(), expected));
                }
            }
            return records;
        }
    }

    /// Asserts that each record appears once with the right key, and that the records of a key are
    /// in one partition, in send order.
    static void assertComplete(List<ConsumerRecord<String, String>> records, long count) {
        var seen = new HashSet<Long>();
        var lastOfKey = new HashMap<String, Long>();
        var partitionOfKey = new HashMap<String, Integer>();
        for (var record : records) {
            long i = Long.parseLong(ClientDriver.recordNumber(record.value()));
            assertThat(record.value()).as("value of %s", record).isEqualTo(ClientDriver.valueOf(i));
            assertThat(record.key()).as("key of %s", record).isEqualTo(ClientDriver.keyOf(i));
            assertThat(seen.add(i)).as("record %s appears once", i).isTrue();
            Long previous = lastOfKey.put(record.key(), i);
            assertThat(previous == null || previous < i)
                    .as("%s: %s after %s", record.key(), i, previous)
                    .isTrue();
            Integer partition = partitionOfKey.putIfAbsent(record.key(), record.partition());
            assertThat(partition == null || partition == record.partition())
                    .as("%s stays in one partition", record.key())
                    .isTrue();
        }
        assertThat(seen).hasSize(Math.toIntExact(count));
    }

    /// Returns the compression codecs of the topic's batches on disk.
    static Set<String> codecsOnDisk(Path dataDirectory, String topic) {
        var codecs = new TreeSet<String>();
        try {
            var segments =
                    LiveFiles.list(dataDirectory).stream()
                            .filter(file ->
                                    file.getParent()
                                            .getFileName()
                                            .toString()
                                            .matches(topic + "-\\d+"))
                            .filter(file -> file.toString().endsWith(".log"))
                            .toList();
            for (var segment : segments) {
                try (var records = FileRecords.open(segment.toFile())) {
                    records.batches().forEach(batch -> codecs.add(batch.compressionType().name));
                }
            }
            return codecs;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
