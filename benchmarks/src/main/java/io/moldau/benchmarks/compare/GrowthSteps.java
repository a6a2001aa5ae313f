package io.moldau.benchmarks.compare;

import io.moldau.chaos.run.ProcessStats;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ObjDoubleConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// The measurements that both kinds of growth share.
@NullMarked
final class GrowthSteps {
    /// The pause between two requests for a condition, which would otherwise load the cluster.
    static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private static final byte[] VALUE = new byte[100];

    private GrowthSteps() {}

    /// Creates a producer whose buffer holds a batch for each of very many partitions.
    static KafkaProducer<byte[], byte[]> producer(Clients clients) {
        return clients.producer(
                Map.of(
                        "batch.size", 256,
                        "linger.ms", 50,
                        "buffer.memory", 256 << 20,
                        "metadata.max.idle.ms", 3_600_000));
    }

    /// Writes one record to each partition, and returns the seconds until all are acknowledged.
    static double writeAll(KafkaProducer<byte[], byte[]> producer, List<TopicPartition> partitions)
            throws Exception {
        long startNs = System.nanoTime();
        var sends =
                partitions.stream()
                        .map(to ->
                                producer.send(
                                        new ProducerRecord<>(
                                                to.topic(), to.partition(), null, VALUE)))
                        .toList();
        for (var send : sends) {
            send.get();
        }
        return Measurement.secondsSince(startNs);
    }

    /// Measures the cluster without requests, and returns the cores that all nodes use.
    static double measureIdle(
            Options options, Cluster cluster, int nodes, ObjDoubleConsumer<String> metrics)
            throws InterruptedException {
        Thread.sleep(Duration.ofSeconds(options.warmupSeconds));
        double cpuSeconds = cluster.cpuSeconds();
        long startNs = System.nanoTime();
        Thread.sleep(Duration.ofSeconds(options.durationSeconds));
        double cores = (cluster.cpuSeconds() - cpuSeconds) / Measurement.secondsSince(startNs);
        metrics.accept("idle_cpu_percent_per_node", 100 * cores / nodes);
        var stats = cluster.stats();
        metrics.accept(
                "max_threads", stats.stream().mapToInt(ProcessStats::threads).max().orElseThrow());
        long rssBytes = stats.stream().mapToLong(ProcessStats::residentBytes).max().orElseThrow();
        metrics.accept("max_rss_mib", rssBytes / (double) (1 << 20));
        return cores;
    }
}
