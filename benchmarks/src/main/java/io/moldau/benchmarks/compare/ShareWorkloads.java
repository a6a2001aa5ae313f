package io.moldau.benchmarks.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;

/// The workloads in which a share group consumes a backlog, while another client commits offsets.
record ShareWorkloads(Options options, Clients clients, Measurement metrics) {
    private static final int PARTITIONS = 6;
    private static final int CONSUMERS = 8;
    private static final int RECORD_BYTES = 100;
    private static final int COMMIT_INTERVAL_MS = 5;
    private static final int IDLE_COMMIT_SECONDS = 3;

    /// @param batchBytes the producer's `batch.size`; a response always has whole batches
    void consume(int records, int recordsPerFetch, int batchBytes) throws Exception {
        var topic = clients.createTopic(PARTITIONS);
        var producer = clients.producer(Map.of("batch.size", batchBytes));
        var values = RecordSender.values(RECORD_BYTES);
        for (int i = 0; i < records; i++) {
            var _ =
                    producer.send(
                            new ProducerRecord<>(
                                    topic, i % PARTITIONS, null, values[i % values.length]));
        }
        producer.flush();
        clients.expectRecords(topic, PARTITIONS, records);
        var committer =
                clients.consumer(
                        Clients.partitions(topic, 1),
                        Map.of("group.id", topic, "enable.auto.commit", false));

        for (double remaining = options.loadBeforeRoundSeconds(); remaining > 0; ) {
            try (var group = new Group(clients, topic, recordsPerFetch)) {
                long startNs = group.start();
                double limit = remaining;
                commitWhile(
                        committer,
                        () ->
                                group.consumed() < records
                                        && Measurement.secondsSince(startNs) < limit);
                remaining -= Measurement.secondsSince(startNs);
            }
        }
        long idleNs = System.nanoTime();
        var idle =
                commitWhile(
                        committer, () -> Measurement.secondsSince(idleNs) < IDLE_COMMIT_SECONDS);
        try (var group = new Group(clients, topic, recordsPerFetch)) {
            group.start();
            metrics.begin();
            // The last records of a partition can wait for a fetch that is parked on another node.
            var loaded =
                    commitWhile(
                            committer,
                            () ->
                                    group.consumed() < records * 0.8
                                            && metrics.elapsedSeconds() < options.durationSeconds);
            long consumed = group.consumed();
            metrics.put("records_per_s", consumed / metrics.elapsedSeconds());
            metrics.putCpuPer("million_records", consumed / 1e6);
            metrics.put("commit_p99_ms", loaded.percentileMs(990));
            metrics.put("idle_commit_p99_ms", idle.percentileMs(990));
        }
        clients.deleteTopics(List.of(topic));
    }

    private static Latencies commitWhile(
            KafkaConsumer<byte[], byte[]> committer, BooleanSupplier condition)
            throws InterruptedException {
        var latencies = new Latencies();
        var partition = committer.assignment().iterator().next();
        long offset = 0;
        do {
            long sentNs = System.nanoTime();
            committer.commitSync(Map.of(partition, new OffsetAndMetadata(offset++)));
            latencies.add(System.nanoTime() - sentNs);
            TimeUnit.MILLISECONDS.sleep(COMMIT_INTERVAL_MS);
        } while (condition.getAsBoolean());
        return latencies;
    }

    /// A new share group. Each member accepts the records of a poll with its next fetch.
    private static final class Group implements AutoCloseable {
        private final ExecutorService executor = Executors.newFixedThreadPool(CONSUMERS);
        private final List<Future<?>> members = new ArrayList<>();
        private final CountDownLatch joined = new CountDownLatch(CONSUMERS);
        private final LongAdder consumed = new LongAdder();
        private volatile boolean isClosed;

        Group(Clients clients, String topic, int recordsPerFetch)
                throws ExecutionException, InterruptedException {
            var id = Clients.newTopicName();
            var reset =
                    new AlterConfigOp(
                            new ConfigEntry("share.auto.offset.reset", "earliest"),
                            AlterConfigOp.OpType.SET);
            var group = new ConfigResource(ConfigResource.Type.GROUP, id);
            clients.admin().incrementalAlterConfigs(Map.of(group, List.of(reset))).all().get();
            var settings =
                    Map.of(
                            "group.id",
                            id,
                            "max.poll.records",
                            recordsPerFetch,
                            "share.acquire.mode",
                            recordsPerFetch == 1 ? "record_limit" : "batch_optimized");
            for (int i = 0; i < CONSUMERS; i++) {
                members.add(executor.submit(() -> run(clients.shareConsumer(settings), topic)));
            }
        }

        /// Each member waits with its first records until all have some, so that joining is not
        /// measured.
        private Void run(KafkaShareConsumer<byte[], byte[]> consumer, String topic)
                throws InterruptedException {
            try (consumer) {
                consumer.subscribe(List.of(topic));
                boolean hasJoined = false;
                while (!isClosed) {
                    int count = consumer.poll(Clients.POLL_TIMEOUT).count();
                    if (count > 0 && !hasJoined) {
                        hasJoined = true;
                        joined.countDown();
                        var _ = joined.await(Clients.TIMEOUT_S, TimeUnit.SECONDS);
                    }
                    consumed.add(count);
                }
            }
            return null;
        }

        /// Waits until all members consume, and returns that time.
        long start() throws InterruptedException, TimeoutException {
            if (!joined.await(Clients.TIMEOUT_S, TimeUnit.SECONDS)) {
                throw new TimeoutException("timed out waiting for the share group's first records");
            }
            return System.nanoTime();
        }

        long consumed() {
            return consumed.sum();
        }

        @Override
        public void close() {
            isClosed = true;
            executor.close();
            for (var member : members) {
                if (member.state() == Future.State.FAILED) {
                    throw new IllegalStateException(
                            "a share consumer failed", member.exceptionNow());
                }
            }
        }
    }
}
