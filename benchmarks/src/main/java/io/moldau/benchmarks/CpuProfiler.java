package io.moldau.benchmarks;

import java.lang.management.ManagementFactory;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.ScalarResult;

/// Reports the CPU time of the benchmark thread per operation, in nanoseconds, including kernel
/// time. On a shared machine this is more reliable than wall-clock time.
public final class CpuProfiler implements InternalProfiler {
    private static final LongAdder EXCLUDED_NANOS = new LongAdder();

    private long startNanos;

    /// Runs setup or teardown work on the benchmark thread and excludes its CPU time from the
    /// result.
    static void exclude(Runnable task) {
        var threads = ManagementFactory.getThreadMXBean();
        long beforeNanos = threads.getCurrentThreadCpuTime();
        task.run();
        EXCLUDED_NANOS.add(threads.getCurrentThreadCpuTime() - beforeNanos);
    }

    @Override
    public String getDescription() {
        return "CPU time of the benchmark thread";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        startNanos = cpuNanos();
    }

    @Override
    public Collection<? extends Result<?>> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        double perOperation = (cpuNanos() - startNanos) / (double) result.getMetadata().getAllOps();
        return List.of(new ScalarResult("cpu", perOperation, "ns/op", AggregationPolicy.AVG));
    }

    private static long cpuNanos() {
        var threads = ManagementFactory.getThreadMXBean();
        long nanos = 0;
        for (var thread : threads.getThreadInfo(threads.getAllThreadIds())) {
            if (thread != null && thread.getThreadName().contains("-jmh-worker-")) {
                nanos += Math.max(0, threads.getThreadCpuTime(thread.getThreadId()));
            }
        }
        return nanos - EXCLUDED_NANOS.sum();
    }
}
