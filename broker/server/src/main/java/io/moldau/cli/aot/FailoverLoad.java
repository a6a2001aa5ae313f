package io.moldau.cli.aot;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;

/// A producer and a consumer that keep running while a node of the training run stops.
final class FailoverLoad {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(2);

    private final TrainingTopic topic;
    private final CompletableFuture<Void> ended;
    private volatile boolean stopping;

    private FailoverLoad(TrainingTopic topic, String acks) {
        this.topic = topic;
        var producer = topic.producer(Map.of("acks", acks));
        var consumer = topic.consumer(Map.of());
        topic.sendToAll(producer);
        producer.flush();
        ended =
                CompletableFuture.runAsync(
                        () -> run(producer, consumer), Thread.ofPlatform().daemon()::start);
    }

    static FailoverLoad start(String brokers, String acks) {
        return new FailoverLoad(TrainingTopic.create(brokers, "failover-" + acks), acks);
    }

    private void run(Producer<byte[], byte[]> producer, Consumer<byte[], byte[]> consumer) {
        try (producer;
                consumer) {
            while (!stopping) {
                topic.sendToAll(producer);
                consumer.poll(POLL_TIMEOUT);
            }
        }
    }

    /// Waits until all records are acknowledged, and deletes the topic.
    void finish(String liveBrokers) {
        stopping = true;
        ended.join();
        TrainingCommands.run("topics delete %s -b %s".formatted(topic.name(), liveBrokers));
    }
}
