package io.moldau.benchmarks.compare;

import static io.moldau.benchmarks.compare.RecordWorkloads.LATENCY_RATE;
import static io.moldau.benchmarks.compare.RecordWorkloads.PARTITIONS;
import static io.moldau.benchmarks.compare.RecordWorkloads.RECORD_BYTES;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.jspecify.annotations.NullMarked;

/// The loads that measure the throughput and the latency of a consumer.
@NullMarked
record ConsumerLoads(Options options, Clients clients) {
    /// The time in which the new clients of a round connect.
    private static final double CONNECT_SECONDS = 0.4;

    /// A round reads the topic `passes` times, however long that takes.
    PreparedLoad consume(int records, int passes, Map<String, ?> producerSettings)
            throws Exception {
        var topic = clients.createTopic(PARTITIONS);
        new RecordSender(clients, RECORD_BYTES, producerSettings).send(topic, records);
        return new PreparedLoad(
                clients, topic, (_, metrics) -> read(topic, records, passes, metrics), () -> {});
    }

    private void read(String topic, int records, int passes, Measurement metrics) throws Exception {
        // Each pass has a new consumer, because one that has reached the end has a fetch waiting
        // there.
        var partitions = Clients.partitions(topic, PARTITIONS);
        var consumers =
                Stream.generate(() -> clients.consumer(partitions, Map.of()))
                        .limit(passes)
                        .toList();

        metrics.begin();
        for (var consumer : consumers) {
            RecordWorkloads.readTopic(consumer, records);
        }
        double bytes = (double) passes * records * RECORD_BYTES;
        metrics.put("mb_per_s", bytes / 1e6 / metrics.elapsedSeconds());
        metrics.putCpuPer("gb", bytes / 1e9);
        consumers.forEach(consumer -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
    }

    PreparedLoad latency(Map<String, ?> producerSettings) throws Exception {
        var topic = clients.createTopic(PARTITIONS);
        return new PreparedLoad(
                clients,
                topic,
                (seconds, metrics) -> sendAtFixedRate(topic, producerSettings, seconds, metrics),
                () -> {});
    }

    private void sendAtFixedRate(
            String topic, Map<String, ?> producerSettings, double seconds, Measurement metrics)
            throws Exception {
        double totalSeconds = CONNECT_SECONDS + seconds;
        try (var own = new Clients(clients.bootstrapServers(), options)) {
            // Reading the CPU times takes long enough to delay records, so no load runs meanwhile.
            metrics.begin();
            try (var load =
                    RecordWorkloads.startLoad(
                            own, topic, (int) Math.ceil(totalSeconds), producerSettings)) {
                Thread.sleep((long) (totalSeconds * 1000));
                metrics.putCpuPer("million_records", load.finish() / 1e6);
                int firstMeasured = (int) (CONNECT_SECONDS * LATENCY_RATE);
                metrics.putPercentiles("end_to_end", load.endToEndLatencies(firstMeasured));
                metrics.putPercentiles("ack", load.acknowledgementLatencies(firstMeasured));
                metrics.put("longest_oversleep_ms", load.longestOversleepMs(firstMeasured));
            }
        }
    }
}
