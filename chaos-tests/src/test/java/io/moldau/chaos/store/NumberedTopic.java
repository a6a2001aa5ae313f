package io.moldau.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/// A tiered partition whose records have their offsets as keys. A segment holds ten of them, and no
/// closed segment is retained locally.
record NumberedTopic(String bootstrap) {
    static final String NAME = "orders";
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final TopicPartition PARTITION = new TopicPartition(NAME, 0);
    private static final int RECORD_BYTES = 100_000;

    void create(int replicas) {
        TestClients.of(bootstrap)
                .createTopic(
                        new NewTopic(NAME, 1, (short) replicas)
                                .configs(
                                        Map.of(
                                                "remote.storage.enable",
                                                "true",
                                                "segment.bytes",
                                                "1048576",
                                                "local.retention.bytes",
                                                "1",
                                                "file.delete.delay.ms",
                                                "0")));
    }

    /// Writes the records from `from` on while `hasNext` accepts them, and returns the end offset.
    int produce(int from, IntPredicate hasNext) throws InterruptedException, ExecutionException {
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", bootstrap),
                        new IntegerSerializer(),
                        new ByteArraySerializer())) {
            int next = from;
            while (hasNext.test(next)) {
                producer.send(new ProducerRecord<>(NAME, 0, next++, new byte[RECORD_BYTES])).get();
            }
            return next;
        }
    }

    void produce(int from, int to) throws InterruptedException, ExecutionException {
        var _ = produce(from, next -> next < to);
    }

    void awaitOffset(OffsetSpec spec, long offsetMin) {
        try (var admin = TestClients.of(bootstrap).admin()) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() ->
                            admin.listOffsets(Map.of(PARTITION, spec))
                                            .partitionResult(PARTITION)
                                            .get()
                                            .offset()
                                    >= offsetMin);
        }
    }

    /// Fails if the consumer makes no progress for 30 s.
    void assertRecords(int count) {
        var numbers = new ArrayList<Integer>();
        try (var consumer =
                new KafkaConsumer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", bootstrap, "auto.offset.reset", "earliest"),
                        new IntegerDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.assign(List.of(PARTITION));
            for (int before = -1; before < numbers.size() && numbers.size() < count; ) {
                before = numbers.size();
                consumer.poll(Duration.ofSeconds(30)).forEach(record -> numbers.add(record.key()));
            }
        }
        assertThat(numbers.size()).as("records that were read").isEqualTo(count);
        assertThat(numbers).isEqualTo(IntStream.range(0, count).boxed().toList());
    }
}
