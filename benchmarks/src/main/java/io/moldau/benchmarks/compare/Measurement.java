package io.moldau.benchmarks.compare;

import java.util.LinkedHashMap;
import java.util.Map;

/// The metrics of one run of a workload, and the interval in which they are measured.
public final class Measurement {
    /// The JIT compilers' part of the brokers' CPU time in the measured intervals.
    public static final String JIT_PERCENT = "jit_cpu_percent";

    /// A JVM counts as warm if [#JIT_PERCENT] is below this.
    public static final double WARM_JIT_PERCENT = 3;

    /// The CPU use of the cluster that waits for its turn.
    public static final String OTHER_SYSTEM_CORES = "other_system_cores";

    /// The CPU use of all but the brokers and the client.
    public static final String OUTSIDE_CORES = "outside_cores";

    /// The cumulative CPU time of the brokers.
    interface CpuTimes {
        double cpuSeconds();

        /// Returns the part that the JIT compilers have used.
        double jitSeconds();
    }

    private final CpuTimes brokers;
    private final boolean measuresJit;
    private final Map<String, Double> values = new LinkedHashMap<>();
    private long startNs;
    private double startCpuSeconds;
    private double startJitSeconds;
    private double totalCpuSeconds;
    private double totalJitSeconds;

    Measurement(CpuTimes brokers, boolean measuresJit) {
        this.brokers = brokers;
        this.measuresJit = measuresJit;
    }

    /// Returns a measurement of the same brokers for a round that does not count.
    Measurement unreported() {
        return new Measurement(brokers, /* measuresJit= */ false);
    }

    /// Starts the measured interval.
    void begin() {
        if (measuresJit) {
            startJitSeconds = brokers.jitSeconds();
        }
        startCpuSeconds = brokers.cpuSeconds();
        startNs = System.nanoTime();
    }

    double elapsedSeconds() {
        return secondsSince(startNs);
    }

    /// Records the time since [#begin()].
    void putElapsed(String name) {
        put(name + "_s", elapsedSeconds());
    }

    /// Records the brokers' CPU time since [#begin()], divided by the amount of work. If the time
    /// of the JIT compilers is measured, it is left out.
    void putCpuPer(String unit, double amount) {
        double cpuSeconds = brokers.cpuSeconds() - startCpuSeconds;
        double jitSeconds = measuresJit ? brokers.jitSeconds() - startJitSeconds : 0;
        put("broker_cpu_s_per_" + unit, Math.max(0, cpuSeconds - jitSeconds) / amount);
        if (measuresJit) {
            totalCpuSeconds += cpuSeconds;
            totalJitSeconds += jitSeconds;
        }
    }

    /// Records the compilers' share since the start of the running nodes, unless the share in a
    /// measured interval is known.
    void putJitShareSinceStart() {
        if (measuresJit && totalCpuSeconds == 0) {
            totalJitSeconds = brokers.jitSeconds();
            totalCpuSeconds = brokers.cpuSeconds();
        }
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
        var all = new LinkedHashMap<>(values);
        if (totalCpuSeconds > 0) {
            all.put(JIT_PERCENT, 100 * totalJitSeconds / totalCpuSeconds);
        }
        return all;
    }

    public static double secondsSince(long startNs) {
        return (System.nanoTime() - startNs) / 1e9;
    }

    /// Fails the workload if the cluster returned a wrong result.
    public static void expect(String subject, long expected, long actual) {
        if (expected != actual) {
            throw new IllegalStateException(
                    subject + ": expected " + expected + ", found " + actual);
        }
    }
}
