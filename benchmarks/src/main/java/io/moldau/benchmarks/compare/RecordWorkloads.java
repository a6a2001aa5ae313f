package io.moldau.benchmarks.compare;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.record.internal.CompressionType;

/// The workloads that measure the throughput of producing, and of reading from the disk.
record RecordWorkloads(Options options, Clients clients, Measurement metrics) {
    static final int PARTITIONS = 6;
    static final int RECORD_BYTES = 1000;
    static final int LATENCY_RATE = 2000;

    /// Bounds the disk space of a produce warm-up, as a multiple of the measured records.
    private static final int WARMUP_FACTOR_MAX = 3;

    /// How long the records of a cold read rest first. Moldau expects younger ones to be cached.
    private static final int COLD_AGE_SECONDS = 30;

    void produce(int records, int recordBytes, Map<String, ?> producerSettings) throws Exception {
        produce(clients.createTopic(PARTITIONS), records, recordBytes, producerSettings);
    }

    void produceFlushed() throws Exception {
        var topic = clients.createTopic(PARTITIONS, Map.of("flush.messages", "1"));
        produce(topic, Math.ceilDiv(options.records, 2), RECORD_BYTES, Map.of());
    }

    /// Kafka does not sync by default, and has no setting `write.caching`.
    void produceUnsynced(BrokerType system) throws Exception {
        var settings =
                system.isMoldau() ? Map.of("write.caching", "true") : Map.<String, String>of();
        produce(clients.createTopic(PARTITIONS, settings), options.records, RECORD_BYTES, Map.of());
    }

    private void produce(
            String topic, int records, int recordBytes, Map<String, ?> producerSettings)
            throws Exception {
        var sender = new RecordSender(clients, recordBytes, producerSettings);
        // Connects to all leaders, and waits until their followers fetch.
        sender.sendToEach(Clients.partitions(topic, PARTITIONS));
        int step = Math.ceilDiv(records, 5);
        long warmupRecords = 0;
        long warmupNs = System.nanoTime();
        while (Measurement.secondsSince(warmupNs) < options.loadBeforeRoundSeconds()
                && warmupRecords < (long) records * WARMUP_FACTOR_MAX) {
            sender.send(topic, step);
            warmupRecords += step;
        }

        metrics.begin();
        var latencies = sender.send(topic, records);
        metrics.put("records_per_s", records / metrics.elapsedSeconds());
        metrics.putCpuPer("million_records", records / 1e6);
        metrics.putPercentiles("ack", latencies);

        clients.expectRecords(topic, PARTITIONS, PARTITIONS + warmupRecords + records);
        clients.deleteTopics(List.of(topic));
    }

    void produceCompressed(CompressionType codec) throws Exception {
        produce(options.records, RECORD_BYTES, Map.of("compression.type", codec.name));
    }

    static void readTopic(KafkaConsumer<byte[], byte[]> consumer, int records)
            throws TimeoutException {
        Measurement.expect("records read", records, Clients.readToEnd(consumer, _ -> {}));
    }

    static FixedRateLoad startLoad(
            Clients clients, String topic, int seconds, Map<String, ?> settings) {
        var partitions = Clients.partitions(topic, PARTITIONS);
        return new FixedRateLoad(
                clients, partitions, LATENCY_RATE, seconds, RECORD_BYTES, settings);
    }

    /// Reads a topic from disk while a steady load runs on another topic.
    void coldRead(Cluster cluster) throws Exception {
        var coldTopic = clients.createTopic(PARTITIONS);
        new RecordSender(clients, RECORD_BYTES).send(coldTopic, options.records);
        var consumer = clients.consumer(Clients.partitions(coldTopic, PARTITIONS), Map.of());
        var topic = clients.createTopic(PARTITIONS);

        try (var load = startLoad(clients, topic, Clients.TIMEOUT_S, Map.of())) {
            long startNs = System.nanoTime();
            cluster.dropCachedPages(coldTopic);
            TimeUnit.SECONDS.sleep(COLD_AGE_SECONDS);
            int firstMeasured = (int) (Measurement.secondsSince(startNs) * LATENCY_RATE);
            metrics.begin();
            readTopic(consumer, options.records);
            metrics.putCpuPer("gb", options.records / 1e9 * RECORD_BYTES);
            metrics.put(
                    "mb_per_s", options.records / 1e6 * RECORD_BYTES / metrics.elapsedSeconds());
            load.finish();
            metrics.putPercentiles("ack", load.acknowledgementLatencies(firstMeasured));
        }
        clients.deleteTopics(List.of(coldTopic, topic));
    }
}
