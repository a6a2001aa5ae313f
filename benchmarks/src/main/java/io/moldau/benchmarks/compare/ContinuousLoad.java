package io.moldau.benchmarks.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// The load of `produce`, `commits` or `transactions` in the background, until it is closed.
final class ContinuousLoad implements AutoCloseable {
    /// A load, and the names and unit of its metrics.
    enum Kind {
        PRODUCE("records", "million_records", 1e6),
        COMMITS("commits", "1000_commits", 1e3),
        TRANSACTIONS("transactions", "1000_transactions", 1e3);

        final String operations;
        final String cpuUnit;
        final double operationsPerCpuUnit;

        Kind(String operations, String cpuUnit, double operationsPerCpuUnit) {
            this.operations = operations;
            this.cpuUnit = cpuUnit;
            this.operationsPerCpuUnit = operationsPerCpuUnit;
        }
    }

    /// Bounds the disk space of a load of any duration.
    private static final Map<String, String> RETENTION =
            Map.of(
                    "segment.bytes", Integer.toString(128 << 20),
                    "retention.bytes", Integer.toString(128 << 20),
                    "file.delete.delay.ms", "0");

    private static final int COMMIT_PARTITIONS = 50;
    private static final int COMMIT_GROUPS = 20;
    private static final int COMMIT_THREADS = 8;

    private final Clients clients;
    private final String topic;
    private final LongAdder completed = new LongAdder();
    private final AtomicReference<Exception> sendError = new AtomicReference<>();
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private volatile boolean stopping;

    private ContinuousLoad(Clients clients, String topic) {
        this.clients = clients;
        this.topic = topic;
    }

    /// Creates a topic and starts the load on it.
    static ContinuousLoad start(Kind kind, Clients clients) throws Exception {
        int partitions =
                switch (kind) {
                    case PRODUCE -> RecordWorkloads.PARTITIONS;
                    case COMMITS -> COMMIT_PARTITIONS;
                    case TRANSACTIONS -> CommitWorkloads.TRANSACTION_PARTITIONS;
                };
        var load = new ContinuousLoad(clients, clients.createTopic(partitions, RETENTION));
        switch (kind) {
            case PRODUCE -> load.produce();
            case COMMITS -> load.commit();
            case TRANSACTIONS -> load.transact();
        }
        return load;
    }

    String topic() {
        return topic;
    }

    /// Returns the number of acknowledged records, commits or transactions.
    long completed() {
        return completed.sum();
    }

    private void produce() {
        var producer = clients.producer(Map.of());
        var values = RecordSender.values(RecordWorkloads.RECORD_BYTES);
        repeat(
                count -> {
                    var record =
                            new ProducerRecord<byte[], byte[]>(
                                    topic, values[(int) (count % values.length)]);
                    var _ = producer.send(record, (_, error) -> onSent(error));
                },
                producer::flush);
    }

    private void onSent(Exception error) {
        if (error == null) {
            completed.increment();
        } else {
            sendError.compareAndSet(null, error);
        }
    }

    private void commit() {
        var partitions = Clients.partitions(topic, COMMIT_PARTITIONS);
        var members = new ArrayList<KafkaConsumer<byte[], byte[]>>();
        for (int group = 0; group < COMMIT_GROUPS; group++) {
            var settings = Map.of("group.id", topic + "-" + group, "enable.auto.commit", false);
            members.add(clients.consumer(partitions, settings));
        }
        for (int thread = 0; thread < COMMIT_THREADS; thread++) {
            int first = thread;
            repeat(
                    offset -> {
                        for (int i = first; i < members.size(); i += COMMIT_THREADS) {
                            CommitWorkloads.commit(members.get(i), offset);
                            completed.increment();
                        }
                    },
                    () -> {});
        }
    }

    private void transact() {
        var producer = clients.producer(Map.of("transactional.id", topic));
        var values = RecordSender.values(RecordWorkloads.RECORD_BYTES);
        producer.initTransactions();
        repeat(
                _ -> {
                    CommitWorkloads.transactOnce(producer, topic, values);
                    completed.increment();
                },
                () -> {});
    }

    private void repeat(LongConsumer step, Runnable atEnd) {
        Runnable loop =
                () -> {
                    for (long count = 0; !stopping; count++) {
                        step.accept(count);
                    }
                    atEnd.run();
                };
        threads.add(CompletableFuture.runAsync(loop, Thread.ofPlatform().daemon()::start));
    }

    /// Waits for the operations in progress, and throws if any operation has failed.
    void finish() {
        close();
        threads.forEach(CompletableFuture::join);
        if (sendError.get() != null) {
            throw new IllegalStateException("a send failed: " + sendError.get(), sendError.get());
        }
    }

    @Override
    public void close() {
        stopping = true;
    }
}
