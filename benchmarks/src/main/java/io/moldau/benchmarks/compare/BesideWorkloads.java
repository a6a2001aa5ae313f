package io.moldau.benchmarks.compare;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The workloads that measure how much a heavy load delays a quiet producer on the same node.
record BesideWorkloads(Options options, Cluster cluster, Clients clients, Measurement metrics) {
    private static final int QUIET_RATE = 100;
    private static final int QUIET_RECORD_BYTES = 200;

    /// Starts one of the [HeavyLoads], or none.
    interface Choice {
        void start(HeavyLoads loads) throws Exception;
    }

    void measure(Choice choice) throws Exception {
        List<String> topics;
        try (var crowd = new Crowd(options)) {
            var loads = new HeavyLoads(options, cluster, clients, crowd);
            try (var quiet = startQuietProducer(loads.createTopic(1))) {
                choice.start(loads);
                Clients.await(
                        "the load's first operation",
                        () ->
                                !loads.hasOperations()
                                        || crowd.operations() > 0
                                        || crowd.failedClients() > 0);
                TimeUnit.SECONDS.sleep(options.loadBeforeRoundSeconds());
                measureInterval(quiet, crowd, loads.hasOperations());
            }
            topics = loads.topics();
        }
        clients.deleteTopics(topics);
        cluster.awaitFileRemoval();
    }

    /// The producer connects before the load begins, and runs until it is stopped.
    private FixedRateLoad startQuietProducer(String topic) {
        int secondsMax =
                2 * Clients.TIMEOUT_S + options.loadBeforeRoundSeconds() + options.durationSeconds;
        return new FixedRateLoad(
                clients,
                Clients.partitions(topic, 1),
                QUIET_RATE,
                secondsMax,
                QUIET_RECORD_BYTES,
                Map.of("linger.ms", 0));
    }

    private void measureInterval(FixedRateLoad quiet, Crowd crowd, boolean hasOperations)
            throws InterruptedException {
        long operationsBefore = crowd.operations();
        long fromNs = System.nanoTime();
        metrics.begin();
        TimeUnit.SECONDS.sleep(options.durationSeconds);
        long toNs = System.nanoTime();
        if (hasOperations) {
            long operations = crowd.operations() - operationsBefore;
            if (operations == 0) {
                throw new IllegalStateException(
                        "the load completed no operation in " + options.durationSeconds + " s");
            }
            metrics.put("operations_per_s", operations / metrics.elapsedSeconds());
            metrics.putCpuPer("thousand_operations", operations / 1e3);
        } else {
            metrics.putCpuPer("second", metrics.elapsedSeconds());
        }
        metrics.put("rss_mib", cluster.rssMib());
        quiet.finish();
        metrics.putPercentiles("quiet_ack", quiet.acknowledgementLatencies(fromNs, toNs));
        metrics.put("failed_clients", crowd.failedClients());
    }
}
