package io.moldau.cli.aot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// Produces, fetches, commits offsets and runs transactions at the same time, so that the JVM of
/// the nodes records method profiles for these requests.
final class TrainingLoad {
    private static final Duration DURATION = Duration.ofSeconds(12);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(20);
    private static final int GROUPS = 4;

    /// Small batches make more requests from the same bytes on disk.
    private static final int BATCH_BYTES = 2048;

    private static final int RECORDS_PER_PARTITION_AND_FLUSH = 40;

    /// Bounds the disk space on a fast machine to about 100 MB for each replica.
    private static final int FLUSHES_MAX = 2000;

    private final TrainingTopic topic;
    private final long endNanos = System.nanoTime() + DURATION.toNanos();

    private TrainingLoad(TrainingTopic topic) {
        this.topic = topic;
    }

    static void run(String brokers) {
        new TrainingLoad(TrainingTopic.create(brokers, "load")).runClients();
        TrainingCommands.run("topics alter load --config retention.ms=1 --yes -b " + brokers);
    }

    private void runClients() {
        var clients = new ArrayList<Runnable>();
        clients.add(this::produce);
        clients.add(this::consume);
        clients.add(this::transact);
        for (int i = 0; i < GROUPS; i++) {
            var group = "group-" + i;
            clients.add(() -> commit(group));
        }
        clients.stream()
                .map(client ->
                        CompletableFuture.runAsync(client, Thread.ofPlatform().daemon()::start))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void repeat(int timesMax, IntConsumer action) {
        int count = 0;
        do {
            action.accept(count++);
        } while (count < timesMax && System.nanoTime() - endNanos < 0);
    }

    private void produce() {
        try (var producer = topic.producer(Map.of("batch.size", BATCH_BYTES))) {
            repeat(
                    FLUSHES_MAX,
                    _ -> {
                        for (int i = 0; i < RECORDS_PER_PARTITION_AND_FLUSH; i++) {
                            topic.sendToAll(producer);
                        }
                        producer.flush();
                    });
        }
    }

    private void consume() {
        try (var consumer = topic.consumer(Map.of("isolation.level", "read_committed"))) {
            repeat(Integer.MAX_VALUE, _ -> consumer.poll(POLL_TIMEOUT));
        }
    }

    private void transact() {
        try (var producer =
                topic.producer(Map.of("transactional.id", "training", "retry.backoff.ms", 5))) {
            producer.initTransactions();
            repeat(
                    Integer.MAX_VALUE,
                    _ -> {
                        producer.beginTransaction();
                        topic.sendToAll(producer);
                        producer.commitTransaction();
                    });
        }
    }

    private void commit(String group) {
        try (var consumer =
                topic.consumer(Map.of("group.id", group, "enable.auto.commit", false))) {
            repeat(
                    Integer.MAX_VALUE,
                    offset -> {
                        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
                        for (var partition : topic.partitions()) {
                            offsets.put(partition, new OffsetAndMetadata(offset));
                        }
                        consumer.commitSync(offsets);
                    });
        }
    }
}
