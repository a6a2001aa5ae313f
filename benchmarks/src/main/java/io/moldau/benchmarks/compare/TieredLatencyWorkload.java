package io.moldau.benchmarks.compare;

import static io.moldau.benchmarks.compare.RecordWorkloads.PARTITIONS;
import static io.moldau.benchmarks.compare.RecordWorkloads.RECORD_BYTES;

import io.moldau.chaos.store.S3Server;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Measures a steady producer of a tiered topic: alone, while another consumer replays from the
/// bucket, and while the bucket hangs.
///
/// The first conditions alternate, and the producer is measured alone again at the end, because the
/// brokers still get faster during the run.
final class TieredLatencyWorkload {
    private static final int RATE = 2000;
    private static final int ROUNDS = 2;
    private static final int RECOVERY_SECONDS = 8;

    /// Lets the read-ahead of the previous condition end.
    private static final double SETTLE_SECONDS = 0.5;

    private static final String ALONE = "alone";

    /// A segment is uploaded every two seconds.
    private static final Map<String, String> LIVE_TOPIC =
            Map.of(
                    "remote.storage.enable",
                    "true",
                    "segment.bytes",
                    "4194304",
                    "local.retention.ms",
                    "10000");

    private record Interval(long fromNs, long toNs, long replayedBytes) {}

    private final TieredOptions options;
    private final Clients clients;
    private final Measurement metrics;
    private final Map<String, List<Interval>> intervals = new LinkedHashMap<>();

    TieredLatencyWorkload(TieredOptions options, Clients clients, Measurement metrics) {
        this.options = options;
        this.clients = clients;
        this.metrics = metrics;
    }

    void run(String bootstrapServers, TieredTopic old, S3Server server) throws Exception {
        var partitions =
                Clients.partitions(clients.createTopic(PARTITIONS, LIVE_TOPIC), PARTITIONS);
        int secondsMax =
                options.warmupSeconds
                        + 4 * options.durationSeconds
                        + options.hangSeconds
                        + Clients.TIMEOUT_S;
        int limit = options.replayMegabytesPerSecond;
        double roundSeconds = (double) options.durationSeconds / ROUNDS;
        try (var replay = new ReplayProcess(bootstrapServers, old.name());
                var load =
                        new FixedRateLoad(
                                clients, partitions, RATE, secondsMax, RECORD_BYTES, Map.of())) {
            Clients.await("the replay to start", () -> replay.setRate(limit) > 0);
            sleep(options.warmupSeconds);
            for (int round = 0; round < ROUNDS; round++) {
                measure(ALONE, replay, ReplayProcess.PAUSED, roundSeconds);
                measure("replay", replay, limit, roundSeconds);
                measure("unlimited_replay", replay, ReplayProcess.UNLIMITED, roundSeconds);
            }
            server.pause();
            measure("hang", replay, limit, options.hangSeconds);
            server.resume();
            replay.setRate(limit);
            sleep(RECOVERY_SECONDS);
            metrics.put("replayed_mb_after_hang", replay.setRate(ReplayProcess.PAUSED) / 1e6);
            measure("alone_after_hang", replay, ReplayProcess.PAUSED, options.durationSeconds);
            load.finish();
            report(load);
        }
    }

    private void measure(String condition, ReplayProcess replay, int rate, double seconds)
            throws IOException, InterruptedException {
        replay.setRate(rate);
        sleep(SETTLE_SECONDS);
        replay.setRate(rate);
        long fromNs = System.nanoTime();
        sleep(seconds);
        var interval = new Interval(fromNs, System.nanoTime(), replay.setRate(rate));
        intervals.computeIfAbsent(condition, _ -> new ArrayList<>()).add(interval);
    }

    private static void sleep(double seconds) throws InterruptedException {
        Thread.sleep((long) (seconds * 1000));
    }

    private void report(FixedRateLoad load) {
        double aloneMs = latencies(load, ALONE).percentileMs(990);
        intervals.forEach((condition, measured) -> {
            var latencies = latencies(load, condition);
            metrics.put(condition + "_ack_p50_ms", latencies.percentileMs(500));
            metrics.put(condition + "_ack_p99_ms", latencies.percentileMs(990));
            if (!condition.equals(ALONE)) {
                metrics.put(condition + "_p99_to_alone", latencies.percentileMs(990) / aloneMs);
            }
            if (!condition.startsWith(ALONE)) {
                long bytes = measured.stream().mapToLong(Interval::replayedBytes).sum();
                long nanos = measured.stream().mapToLong(one -> one.toNs() - one.fromNs()).sum();
                metrics.put(condition + "_read_mb_per_s", bytes * 1e3 / nanos);
            }
        });
    }

    private Latencies latencies(FixedRateLoad load, String condition) {
        var all = new Latencies();
        intervals
                .get(condition)
                .forEach(
                        one -> all.addAll(load.acknowledgementLatencies(one.fromNs(), one.toNs())));
        return all;
    }
}
