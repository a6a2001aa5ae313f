package io.moldau.benchmarks.compare;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// The workloads that measure offset commits and transactions.
record CommitWorkloads(Clients clients) {
    private static final String OFFSETS_TOPIC = "__consumer_offsets";
    private static final int TRANSACTION_RECORDS = 10;
    static final int TRANSACTION_PARTITIONS = 3;

    PreparedLoad offsets() throws Exception {
        return offsets(/* groups= */ 20, /* partitionCount= */ 50, /* threads= */ 8);
    }

    /// Returns [#offsets()], for which Kafka, too, syncs a commit before it responds.
    PreparedLoad syncedOffsets(BrokerType system) throws Exception {
        if (system.isMoldau()) {
            return offsets();
        }
        // Kafka creates the topic for the first group.
        clients.admin().listConsumerGroupOffsets(Clients.newTopicName()).all().get();
        clients.alterTopic(OFFSETS_TOPIC, "flush.messages", "1", OpType.SET);
        var load = offsets();
        return new PreparedLoad(
                clients,
                load.topic(),
                load.round(),
                () -> {
                    load.check().run();
                    clients.alterTopic(OFFSETS_TOPIC, "flush.messages", "", OpType.DELETE);
                });
    }

    PreparedLoad offsets(int groups, int partitionCount, int threads) throws Exception {
        var topic = clients.createTopic(partitionCount);
        var partitions = Clients.partitions(topic, partitionCount);
        var members = new ArrayList<KafkaConsumer<byte[], byte[]>>();
        for (int group = 0; group < groups; group++) {
            var settings = Map.of("group.id", topic + "-" + group, "enable.auto.commit", false);
            members.add(clients.consumer(partitions, settings));
        }
        // Each member finds its coordinator.
        commitOffsets(0, members, threads, new Latencies());
        return new PreparedLoad(
                clients,
                topic,
                roundOf(
                        "commit",
                        (seconds, latencies) ->
                                commitOffsets(seconds, members, threads, latencies)),
                () -> checkOffsets(topic, partitionCount, members));
    }

    private interface Loop {
        /// Returns the number of operations.
        long run(double seconds, Latencies latencies) throws Exception;
    }

    /// Returns a round that reports the rate, the CPU time and the latencies of an operation.
    private static PreparedLoad.Round roundOf(String operation, Loop loop) {
        return (seconds, metrics) -> {
            var latencies = new Latencies();
            metrics.begin();
            long count = loop.run(seconds, latencies);
            metrics.put(operation + "s_per_s", count / metrics.elapsedSeconds());
            metrics.putCpuPer("1000_" + operation + "s", count / 1e3);
            metrics.putPercentiles(operation, latencies);
        };
    }

    private void checkOffsets(
            String topic, int partitionCount, List<KafkaConsumer<byte[], byte[]>> members)
            throws InterruptedException, ExecutionException {
        long lastOffset = Integer.MAX_VALUE;
        for (int group = 0; group < members.size(); group++) {
            commit(members.get(group), lastOffset);
            var committed =
                    clients.admin()
                            .listConsumerGroupOffsets(topic + "-" + group)
                            .partitionsToOffsetAndMetadata()
                            .get();
            Measurement.expect(
                    "offsets of group " + group,
                    partitionCount,
                    committed.values().stream()
                            .filter(offset -> offset.offset() == lastOffset)
                            .count());
        }
    }

    /// Commits in a loop, at least once per group. Each thread has its own subset of the groups.
    private static long commitOffsets(
            double seconds,
            List<KafkaConsumer<byte[], byte[]>> members,
            int threads,
            Latencies latencies)
            throws InterruptedException, ExecutionException {
        long startNs = System.nanoTime();
        var tasks = new ArrayList<Callable<Long>>();
        for (int thread = 0; thread < threads; thread++) {
            int first = thread;
            tasks.add(() -> {
                long commits = 0;
                do {
                    for (int i = first; i < members.size(); i += threads) {
                        long sentNs = System.nanoTime();
                        commit(members.get(i), commits++);
                        latencies.add(System.nanoTime() - sentNs);
                    }
                } while (Measurement.secondsSince(startNs) < seconds);
                return commits;
            });
        }
        return sumOf(tasks);
    }

    /// Runs each task on a thread of its own.
    private static long sumOf(List<Callable<Long>> tasks)
            throws InterruptedException, ExecutionException {
        try (var executor = Executors.newFixedThreadPool(tasks.size())) {
            long total = 0;
            for (var count : executor.invokeAll(tasks)) {
                total += count.get();
            }
            return total;
        }
    }

    static void commit(KafkaConsumer<byte[], byte[]> member, long offset) {
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        member.assignment()
                .forEach(partition -> offsets.put(partition, new OffsetAndMetadata(offset)));
        member.commitSync(offsets);
    }

    PreparedLoad transactions(int producerCount) throws Exception {
        var topic = clients.createTopic(TRANSACTION_PARTITIONS);
        var values = RecordSender.values(1000);
        var producers = new ArrayList<KafkaProducer<byte[], byte[]>>();
        for (int i = 0; i < producerCount; i++) {
            producers.add(clients.producer(Map.of("transactional.id", topic + "-" + i)));
            producers.getLast().initTransactions();
        }
        var total = new AtomicLong();
        return new PreparedLoad(
                clients,
                topic,
                roundOf(
                        "transaction",
                        (seconds, latencies) -> {
                            long count = transact(seconds, producers, topic, values, latencies);
                            total.addAndGet(count);
                            return count;
                        }),
                () -> checkCommitted(topic, total.get() * TRANSACTION_RECORDS));
    }

    private void checkCommitted(String topic, long expected) throws Exception {
        // The last markers are written after the commit returns, so the last stable offset can
        // still advance.
        var consumer =
                clients.consumer(
                        Clients.partitions(topic, TRANSACTION_PARTITIONS),
                        Map.of("isolation.level", "read_committed"));
        var read = new AtomicLong();
        Clients.await(
                expected + " committed records",
                () -> read.addAndGet(Clients.readToEnd(consumer, _ -> {})) >= expected);
        Measurement.expect("committed records", expected, read.get());
    }

    private static long transact(
            double seconds,
            List<KafkaProducer<byte[], byte[]>> producers,
            String topic,
            byte[][] values,
            Latencies latencies)
            throws InterruptedException, ExecutionException {
        long startNs = System.nanoTime();
        var tasks = new ArrayList<Callable<Long>>();
        for (var producer : producers) {
            tasks.add(() -> {
                long count = 0;
                for (; Measurement.secondsSince(startNs) < seconds; count++) {
                    long beginNs = System.nanoTime();
                    transactOnce(producer, topic, values);
                    latencies.add(System.nanoTime() - beginNs);
                }
                return count;
            });
        }
        return sumOf(tasks);
    }

    static void transactOnce(
            KafkaProducer<byte[], byte[]> producer, String topic, byte[][] values) {
        producer.beginTransaction();
        for (int i = 0; i < TRANSACTION_RECORDS; i++) {
            // A failed send makes the commit throw.
            var _ =
                    producer.send(
                            new ProducerRecord<>(
                                    topic, i % TRANSACTION_PARTITIONS, null, values[i]));
        }
        producer.commitTransaction();
    }
}
