package io.moldau.chaos.load;

import io.moldau.chaos.workload.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Reads a topic while [IdempotentProducers] write it, and remembers each record that it receives.
public final class TailingConsumer implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);

    private final Queue<DeliveryEvent> received = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile boolean stopping;

    public TailingConsumer(String bootstrap, String topic, int partitions) {
        var assigned =
                IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList();
        thread = Thread.ofPlatform().name("tailing").unstarted(() -> run(bootstrap, assigned));
    }

    public void start() {
        thread.start();
    }

    private void run(String bootstrap, List<TopicPartition> assigned) {
        var settings =
                Map.<String, Object>of(
                        "bootstrap.servers", bootstrap,
                        "auto.offset.reset", "earliest",
                        "reconnect.backoff.max.ms", "100");
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer())) {
            consumer.assign(assigned);
            while (!stopping) {
                consumer.poll(POLL)
                        .forEach(record -> received.add(ProducedRecordReader.toEvent(record)));
            }
        } catch (RuntimeException e) {
            failures.add(e.toString());
        }
    }

    public int receivedCount() {
        return received.size();
    }

    public List<DeliveryEvent> received() {
        return List.copyOf(received);
    }

    /// Returns the exception that terminated the consumer, if any.
    public List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        stopping = true;
        Threads.join(thread);
    }
}
