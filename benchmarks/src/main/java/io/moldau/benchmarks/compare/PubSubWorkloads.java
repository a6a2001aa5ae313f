package io.moldau.benchmarks.compare;

import java.util.List;

/// The workloads in which several producers and consumers use one topic at the same time.
record PubSubWorkloads(Options options, Clients clients, Measurement metrics) {
    private static final int PARTITIONS = 100;
    private static final int WARMUP_STEPS_MAX = 15;

    void throughput() throws Exception {
        var topic = clients.createTopic(PARTITIONS);
        var load = new PubSubLoad(clients, topic, PARTITIONS, /* lingerMs= */ 10);
        long startNs = System.nanoTime();
        for (int step = 0;
                step < WARMUP_STEPS_MAX
                        && Measurement.secondsSince(startNs) < options.loadBeforeRoundSeconds();
                step++) {
            load.run(Math.ceilDiv(options.records, 5), PubSubLoad.UNLIMITED);
        }

        metrics.begin();
        var interval = load.run(options.records, PubSubLoad.UNLIMITED);
        metrics.put("records_per_s", interval.recordsPerSecond());
        metrics.putCpuPer("million_records", options.records / 1e6);
        clients.deleteTopics(List.of(topic));
    }

    void latency() throws Exception {
        var topic = clients.createTopic(PARTITIONS);
        var load = new PubSubLoad(clients, topic, PARTITIONS, /* lingerMs= */ 1);
        for (int rate : options.rates) {
            load.run(Math.multiplyExact(rate, options.loadBeforeRoundSeconds()), rate);

            int records = Math.multiplyExact(rate, options.durationSeconds);
            metrics.begin();
            var interval = load.run(records, rate);
            metrics.putCpuPer("million_records_at_" + rate, records / 1e6);
            metrics.put("achieved_percent_of_" + rate, 100 * interval.recordsPerSecond() / rate);
            metrics.putPercentiles("end_to_end_at_" + rate, interval.endToEnd);
            metrics.putPercentiles("ack_at_" + rate, interval.acknowledgements);
        }
        clients.deleteTopics(List.of(topic));
    }
}
