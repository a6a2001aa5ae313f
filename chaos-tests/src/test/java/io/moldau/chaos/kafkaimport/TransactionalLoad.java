package io.moldau.chaos.kafkaimport;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.TestClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// Producers that commit and abort transactions until they are closed, and the check of the result.
///
/// A transaction writes its key to two partitions, and commits its number as the offset of its
/// producer's group.
final class TransactionalLoad implements AutoCloseable {
    /// Has one replica, so that Kafka skips markers once that replica's node has stopped.
    private static final String SINGLE = "single";

    private static final String REPLICATED = "replicated";
    private static final List<String> TOPICS = List.of(SINGLE, REPLICATED);
    private static final TopicPartition INPUT = new TopicPartition(REPLICATED, 0);
    private static final int PARTITIONS = 3;
    private static final int PRODUCERS = 6;

    private enum Stage {
        OPEN,
        COMMITTING,
        COMMITTED
    }

    private record Transaction(String producer, long number) {
        String key() {
            return producer + "/" + number;
        }
    }

    private record Written(String topic, int partition, long offset, String key) {}

    private final String bootstrap;
    private final Map<Transaction, Stage> stages = new ConcurrentHashMap<>();
    private final Set<Written> acknowledged = ConcurrentHashMap.newKeySet();
    private final Map<String, KafkaProducer<String, String>> producers = new TreeMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean isClosed;

    TransactionalLoad(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    void start(Admin admin, Random random) throws ExecutionException, InterruptedException {
        admin.createTopics(
                        List.of(
                                new NewTopic(
                                                SINGLE,
                                                Map.of(0, List.of(1), 1, List.of(2), 2, List.of(3)))
                                        .configs(Map.of("min.insync.replicas", "1")),
                                new NewTopic(REPLICATED, PARTITIONS, (short) 3)))
                .all()
                .get();
        for (int i = 0; i < PRODUCERS; i++) {
            var id = "producer-" + i;
            var producer = producer(id);
            producers.put(id, producer);
            producer.initTransactions();
            var single = new TopicPartition(SINGLE, i % PARTITIONS);
            var own = new Random(random.nextLong());
            threads.execute(() -> run(id, producer, single, own));
        }
    }

    private KafkaProducer<String, String> producer(String id) {
        return TestClients.of(bootstrap)
                .with(Map.of("transactional.id", id, "max.block.ms", 240_000))
                .producer();
    }

    /// Ends at the first error, which leaves the outcome of one transaction to the import.
    @SuppressWarnings(
            "removal") // A group without members has no consumer that provides its metadata.
    private void run(
            String id,
            KafkaProducer<String, String> producer,
            TopicPartition single,
            Random random) {
        try {
            for (long number = 1; !isClosed; number++) {
                var transaction = new Transaction(id, number);
                stages.put(transaction, Stage.OPEN);
                producer.beginTransaction();
                for (var partition :
                        List.of(
                                single,
                                new TopicPartition(REPLICATED, random.nextInt(PARTITIONS)))) {
                    var result =
                            producer.send(
                                            new ProducerRecord<>(
                                                    partition.topic(),
                                                    partition.partition(),
                                                    transaction.key(),
                                                    ""))
                                    .get();
                    acknowledged.add(
                            new Written(
                                    result.topic(),
                                    result.partition(),
                                    result.offset(),
                                    transaction.key()));
                }
                producer.sendOffsetsToTransaction(
                        Map.of(INPUT, new OffsetAndMetadata(number)),
                        new ConsumerGroupMetadata(id));
                if (random.nextInt(5) == 0) {
                    producer.abortTransaction();
                } else {
                    stages.put(transaction, Stage.COMMITTING);
                    producer.commitTransaction();
                    stages.put(transaction, Stage.COMMITTED);
                }
            }
        } catch (KafkaException
                | IllegalStateException
                | ExecutionException
                | InterruptedException _) {
            // Kafka has stopped, or the load was closed.
        }
    }

    long commits() {
        return stages.values().stream().filter(Stage.COMMITTED::equals).count();
    }

    /// Initializes each transactional ID again, as a restarted application does.
    void restartProducers() {
        for (var id : producers.keySet()) {
            try (var producer = producer(id)) {
                producer.initTransactions();
            }
        }
    }

    private List<Written> read(String isolation) {
        var written = new ArrayList<Written>();
        for (var topic : TOPICS) {
            for (var record : ClusterContent.records(bootstrap, topic, isolation)) {
                written.add(new Written(topic, record.partition(), record.offset(), record.key()));
            }
        }
        return written;
    }

    /// Asserts that no acknowledged record is missing, and that each transaction has ended in the
    /// same way for its records and its offset.
    void verify(Admin admin) throws ExecutionException, InterruptedException {
        var missing = new HashSet<>(acknowledged);
        read("read_uncommitted").forEach(missing::remove);
        assertThat(missing).as("acknowledged records that are missing").isEmpty();
        assertNoneIsOpen(admin);
        var visible =
                read("read_committed").stream()
                        .collect(
                                Collectors.groupingBy(
                                        Written::key,
                                        Collectors.mapping(Written::topic, Collectors.toList())));
        var lastCommitted = new HashMap<String, Long>();
        stages.forEach((transaction, stage) -> {
            var topics = visible.getOrDefault(transaction.key(), List.of());
            boolean isCommitted =
                    stage == Stage.COMMITTED || (stage == Stage.COMMITTING && !topics.isEmpty());
            assertThat(topics)
                    .as("records of %s, which was %s", transaction.key(), stage)
                    .isEqualTo(isCommitted ? TOPICS : List.of());
            if (isCommitted) {
                lastCommitted.merge(transaction.producer(), transaction.number(), Math::max);
            }
        });
        for (var id : producers.keySet()) {
            var offset =
                    admin.listConsumerGroupOffsets(id)
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(INPUT);
            assertThat(Optional.ofNullable(offset).map(OffsetAndMetadata::offset))
                    .as("offset of %s", id)
                    .isEqualTo(Optional.ofNullable(lastCommitted.get(id)));
        }
    }

    private static void assertNoneIsOpen(Admin admin)
            throws ExecutionException, InterruptedException {
        var partitions =
                TOPICS.stream()
                        .flatMap(topic ->
                                IntStream.range(0, PARTITIONS)
                                        .mapToObj(i -> new TopicPartition(topic, i)))
                        .toList();
        assertThat(admin.describeProducers(partitions).all().get().values())
                .flatMap(partition -> partition.activeProducers())
                .allMatch(producer -> producer.currentTransactionStartOffset().isEmpty());
    }

    @Override
    public void close() {
        isClosed = true;
        threads.shutdownNow();
        producers.values().forEach(producer -> producer.close(Duration.ZERO));
        threads.close();
    }
}
