package io.moldau.chaos.workload;

import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/// Writes one number after the other to each of its partitions, and remembers the outcomes. After a
/// failure it starts a new client, as a restarted application would.
public final class NumberedProducer implements AutoCloseable {
    private static final AtomicLong NUMBERS = new AtomicLong();
    private static final int PAUSE_MS = 50;
    private static final int TIMEOUT_MS = 20_000;
    private static final int KEYS = 10;
    private static final int NUMBERS_PER_GROUP = 40;

    public enum Kind {
        JAVA_IDEMPOTENT,
        /// Each transaction also commits the offset after its first record.
        JAVA_TRANSACTIONAL,
        /// Its records have no key.
        LIBRDKAFKA_TRANSACTIONAL
    }

    /// @param offsets those of the records that were acknowledged
    /// @param isAcknowledged false if the outcome is unknown
    public record Write(
            long number,
            Map<TopicPartition, Long> offsets,
            boolean isAcknowledged,
            long startNanos,
            long endNanos) {
        public String key() {
            return keyOf(number);
        }

        public String group() {
            return groupOf(number);
        }
    }

    private interface Client {
        void write(long number, Map<TopicPartition, Long> offsets)
                throws ExecutionException, InterruptedException;

        void close();
    }

    private final Kind kind;
    private final List<TopicPartition> partitions;
    private final Supplier<String> bootstrap;
    private final Path directory;
    private final List<Write> writes = new CopyOnWriteArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> task;
    private Client client;

    public NumberedProducer(
            Kind kind,
            List<TopicPartition> partitions,
            Supplier<String> bootstrap,
            Path directory) {
        this.kind = kind;
        this.partitions = partitions;
        this.bootstrap = bootstrap;
        this.directory = directory;
        task = thread.scheduleWithFixedDelay(this::writeNext, 0, PAUSE_MS, TimeUnit.MILLISECONDS);
    }

    private static String keyOf(long number) {
        return "key" + number % KEYS;
    }

    private static String groupOf(long number) {
        return "group" + number / NUMBERS_PER_GROUP;
    }

    private void writeNext() {
        long number = NUMBERS.incrementAndGet();
        long startNanos = System.nanoTime();
        var offsets = new HashMap<TopicPartition, Long>();
        boolean isAcknowledged = false;
        try {
            if (client == null) {
                client = kind == Kind.LIBRDKAFKA_TRANSACTIONAL ? new Librdkafka() : new Java();
            }
            client.write(number, offsets);
            isAcknowledged = true;
        } catch (KafkaException | IllegalStateException | ExecutionException e) {
            failures.add(e.toString());
            closeClient();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        writes.add(new Write(number, offsets, isAcknowledged, startNanos, System.nanoTime()));
    }

    private void closeClient() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    private final class Java implements Client {
        private final KafkaProducer<String, String> producer;
        private boolean isInitialized;

        Java() {
            var clients =
                    TestClients.of(bootstrap.get())
                            .with("max.block.ms", TIMEOUT_MS)
                            .with("delivery.timeout.ms", TIMEOUT_MS)
                            .with("request.timeout.ms", TIMEOUT_MS / 2);
            producer =
                    kind == Kind.JAVA_IDEMPOTENT
                            ? clients.producer()
                            : clients.with("transactional.id", kind.name())
                                    .with("transaction.timeout.ms", TIMEOUT_MS)
                                    .producer();
        }

        @Override
        @SuppressWarnings("removal") // The offsets are those of a group without members.
        public void write(long number, Map<TopicPartition, Long> offsets)
                throws ExecutionException, InterruptedException {
            if (kind == Kind.JAVA_IDEMPOTENT) {
                send(number, offsets);
                return;
            }
            if (!isInitialized) {
                producer.initTransactions();
                isInitialized = true;
            }
            producer.beginTransaction();
            send(number, offsets);
            var first = partitions.getFirst();
            producer.sendOffsetsToTransaction(
                    Map.of(first, new OffsetAndMetadata(offsets.get(first) + 1)),
                    new ConsumerGroupMetadata(groupOf(number)));
            producer.commitTransaction();
        }

        private void send(long number, Map<TopicPartition, Long> offsets)
                throws ExecutionException, InterruptedException {
            var sent = new LinkedHashMap<TopicPartition, Future<RecordMetadata>>();
            for (var each : partitions) {
                var value = Long.toString(number);
                sent.put(
                        each,
                        producer.send(
                                new ProducerRecord<>(
                                        each.topic(), each.partition(), keyOf(number), value)));
            }
            for (var each : sent.entrySet()) {
                offsets.put(each.getKey(), each.getValue().get().offset());
            }
        }

        @Override
        public void close() {
            producer.close(Duration.ZERO);
        }
    }

    private final class Librdkafka implements Client {
        private final PythonClientProcess process;
        private boolean isInitialized;

        Librdkafka() {
            var config =
                    new WorkloadConfig(
                            bootstrap.get(),
                            directory,
                            0,
                            0,
                            0,
                            0,
                            (short) 0,
                            Map.of(),
                            Set.of(),
                            Map.of(),
                            false);
            var started =
                    PythonClientProcess.start(config, WorkloadKind.LIBRDKAFKA.label(), kind.name());
            Prerequisites.require(started.isPresent(), "run .ci/install -Pfull");
            process = started.orElseThrow();
        }

        @Override
        public void write(long number, Map<TopicPartition, Long> offsets) {
            if (!isInitialized) {
                run("init %s %s".formatted(TIMEOUT_MS, TIMEOUT_MS / 2));
                isInitialized = true;
            }
            run("begin");
            var records =
                    partitions.stream().map(each -> PythonClientProcess.argument(each, number));
            var response = process.request("send " + PythonClientProcess.joined(records));
            if (!response.matches("sent( \\d+)+")) {
                throw new KafkaException(response);
            }
            var words = response.split(" ", -1);
            for (int i = 0; i < partitions.size(); i++) {
                offsets.put(partitions.get(i), Long.parseLong(words[i + 1]));
            }
            run("commit");
        }

        private void run(String request) {
            var response = process.request(request);
            if (!response.equals("done")) {
                throw new KafkaException(request + ": " + response);
            }
        }

        @Override
        public void close() {
            process.close();
        }
    }

    public Kind kind() {
        return kind;
    }

    public List<TopicPartition> partitions() {
        return partitions;
    }

    public List<Write> writes() {
        if (task.state() == Future.State.FAILED) {
            throw new AssertionError(task.exceptionNow());
        }
        return List.copyOf(writes);
    }

    public long acknowledged() {
        return writes().stream().filter(Write::isAcknowledged).count();
    }

    /// Returns why clients were replaced.
    public List<String> failures() {
        return failures;
    }

    /// Waits for the write in progress.
    @Override
    public void close() {
        thread.close();
        closeClient();
    }
}
