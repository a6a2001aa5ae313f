package io.moldau.benchmarks.compare;

import java.util.LinkedHashMap;
import java.util.Map;

/// The metrics of one run of a workload, and the interval in which they are measured.
final class Measurement {
    private final Cluster cluster;
    private final Map<String, Double> values = new LinkedHashMap<>();
    private long startNs;
    private double startCpuSeconds;

    Measurement(Cluster cluster) {
        this.cluster = cluster;
    }

    /// Starts the measured interval.
    void begin() {
        startCpuSeconds = cluster.cpuSeconds();
        startNs = System.nanoTime();
    }

    double elapsedSeconds() {
        return secondsSince(startNs);
    }

    /// Records the time since [#begin()].
    void putElapsed(String name) {
        put(name + "_s", elapsedSeconds());
    }

    /// Records the brokers' CPU time since [#begin()], divided by the amount of work.
    void putCpuPer(String unit, double amount) {
        put("broker_cpu_s_per_" + unit, (cluster.cpuSeconds() - startCpuSeconds) / amount);
    }

    void putPercentiles(String name, Latencies latencies) {
        put(name + "_p50_ms", latencies.percentileMs(500));
        put(name + "_p99_ms", latencies.percentileMs(990));
        put(name + "_p999_ms", latencies.percentileMs(999));
    }

    void put(String name, double value) {
        values.put(name, value);
    }

    Map<String, Double> values() {
        return values;
    }

    static double secondsSince(long startNs) {
        return (System.nanoTime() - startNs) / 1e9;
    }

    /// Fails the workload if the cluster returned a wrong result.
    static void expect(String subject, long expected, long actual) {
        if (expected != actual) {
            throw new IllegalStateException(
                    subject + ": expected " + expected + ", found " + actual);
        }
    }
}
