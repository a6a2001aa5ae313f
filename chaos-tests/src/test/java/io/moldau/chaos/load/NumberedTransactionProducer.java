package io.moldau.chaos.load;

import io.moldau.chaos.workload.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/// Runs transactions 1, 2, 3 and so on until closed. Each writes its number to every partition, and
/// every third is aborted.
public final class NumberedTransactionProducer implements AutoCloseable {
    private static final int ABORT_EVERY = 3;
    private static final Duration POLL = Duration.ofMillis(200);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String bootstrap;
    private final String topic;
    private final int partitions;
    private final Map<String, Object> overrides;
    private final Queue<Long> committed = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile boolean stopping;

    public NumberedTransactionProducer(String bootstrap, String topic, int partitions) {
        this(bootstrap, topic, partitions, Map.of());
    }

    /// @param overrides additional producer settings
    public NumberedTransactionProducer(
            String bootstrap, String topic, int partitions, Map<String, Object> overrides) {
        this.bootstrap = bootstrap;
        this.overrides = overrides;
        this.topic = topic;
        this.partitions = partitions;
        this.thread = Thread.ofPlatform().name("transactor").unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("transactional.id", "transactor-of-" + topic);
        settings.put("reconnect.backoff.max.ms", "100");
        settings.putAll(overrides);
        try (var producer =
                new KafkaProducer<>(settings, new LongSerializer(), new LongSerializer())) {
            producer.initTransactions();
            for (long number = 1; !stopping; number++) {
                producer.beginTransaction();
                for (int partition = 0; partition < partitions; partition++) {
                    var _ = // The commit reports any failure.
                            producer.send(new ProducerRecord<>(topic, partition, number, number));
                }
                if (number % ABORT_EVERY == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    committed.add(number);
                }
                LockSupport.parkNanos(PAUSE_NS);
            }
        } catch (RuntimeException e) {
            failures.add(e.toString());
        }
    }

    public int committedCount() {
        return committed.size();
    }

    /// Returns the exception that terminated the producer, if any.
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /// Returns the numbers that each partition must contain. Call after [#close()].
    public Map<Integer, List<Long>> expected() {
        var numbersByPartition = new TreeMap<Integer, List<Long>>();
        IntStream.range(0, partitions)
                .forEach(partition -> numbersByPartition.put(partition, List.copyOf(committed)));
        return numbersByPartition;
    }

    /// Returns the numbers that a `read_committed` consumer reads from each partition.
    public Map<Integer, List<Long>> readCommitted() {
        var settings =
                Map.<String, Object>of(
                        "bootstrap.servers", bootstrap,
                        "auto.offset.reset", "earliest",
                        "isolation.level", "read_committed");
        var numbersByPartition = new TreeMap<Integer, List<Long>>();
        try (var consumer =
                new KafkaConsumer<>(settings, new LongDeserializer(), new LongDeserializer())) {
            var assigned =
                    IntStream.range(0, partitions)
                            .mapToObj(partition -> new TopicPartition(topic, partition))
                            .toList();
            consumer.assign(assigned);
            var endOffsets = consumer.endOffsets(assigned);
            while (assigned.stream().anyMatch(tp -> consumer.position(tp) < endOffsets.get(tp))) {
                consumer.poll(POLL)
                        .forEach(record ->
                                numbersByPartition
                                        .computeIfAbsent(record.partition(), _ -> new ArrayList<>())
                                        .add(record.value()));
            }
        }
        return numbersByPartition;
    }

    @Override
    public void close() {
        stopping = true;
        Threads.join(thread);
    }
}
