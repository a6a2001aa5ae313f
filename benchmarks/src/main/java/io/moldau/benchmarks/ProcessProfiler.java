package io.moldau.benchmarks;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.ScalarResult;

/// Reports the cost of an operation for the whole process, for work that spans threads: CPU time,
/// allocated bytes and, on Linux, wake-ups per kind of thread.
public final class ProcessProfiler implements InternalProfiler {
    /// Matches a thread's name and native id in a thread dump: `"name" #12 [4711] …`.
    private static final Pattern THREAD =
            Pattern.compile("^\"(.*)\" (?:#\\d+ )?\\[(\\d+)]", Pattern.MULTILINE);

    /// Matches the parts of a name that differ between threads of one kind: numbers and Ratis's
    /// prefixes.
    private static final Pattern INSTANCE_PARTS =
            Pattern.compile("^\\S+@group-\\w+(->\\S+?(?=-[A-Z]))?-|[\\d#]+");

    private static final double REPORTED_WAKES_MIN = 0.02;

    private long cpuNanos;
    private long allocated;
    private Map<Long, Long> wakes = Map.of();

    @Override
    public String getDescription() {
        return "CPU time, allocations and wake-ups of the whole process";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
        wakes = wakes();
        allocated = allocated();
        cpuNanos = cpuNanos();
    }

    @Override
    public Collection<? extends Result<?>> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        double operations = result.getMetadata().getAllOps();
        var results = new ArrayList<Result<?>>();
        results.add(scalar("process.cpu", (cpuNanos() - cpuNanos) / 1e3 / operations, "us/op"));
        results.add(scalar("process.allocated", (allocated() - allocated) / operations, "B/op"));
        var wakesByKind = new TreeMap<String, Double>();
        var kindById = threadKinds();
        double totalWakes = 0;
        for (var entry : wakes().entrySet()) {
            double wakesPerOperation =
                    (entry.getValue() - wakes.getOrDefault(entry.getKey(), 0L)) / operations;
            totalWakes += wakesPerOperation;
            wakesByKind.merge(
                    kindById.getOrDefault(entry.getKey(), "the JVM's own"),
                    wakesPerOperation,
                    Double::sum);
        }
        results.add(scalar("process.wakes", totalWakes, "1/op"));
        wakesByKind.forEach((kind, wakesPerOperation) -> {
            if (wakesPerOperation >= REPORTED_WAKES_MIN) {
                results.add(scalar("process.wakes." + kind, wakesPerOperation, "1/op"));
            }
        });
        return results;
    }

    private static ScalarResult scalar(String name, double value, String unit) {
        return new ScalarResult(name, value, unit, AggregationPolicy.AVG);
    }

    private static long cpuNanos() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                .getProcessCpuTime();
    }

    private static long allocated() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getTotalThreadAllocatedBytes();
    }

    /// Returns the number of voluntary context switches of each thread, by native thread id.
    private static Map<Long, Long> wakes() {
        var tasks = Path.of("/proc/self/task");
        var wakes = new HashMap<Long, Long>();
        if (!Files.isDirectory(tasks)) {
            return wakes;
        }
        try (var threads = Files.list(tasks)) {
            for (var thread : threads.toList()) {
                wakes.put(Long.valueOf(thread.getFileName().toString()), wakes(thread));
            }
        } catch (IOException e) {
            return Map.of();
        }
        return wakes;
    }

    private static long wakes(Path thread) {
        try {
            return Files.readAllLines(thread.resolve("status")).stream()
                    .filter(line -> line.startsWith("voluntary_ctxt_switches:"))
                    .mapToLong(
                            line -> Long.parseLong(line.substring(line.indexOf(':') + 1).strip()))
                    .sum();
        } catch (IOException e) {
            return 0;
        }
    }

    private static Map<Long, String> threadKinds() {
        var kindById = new HashMap<Long, String>();
        try {
            var threadDump =
                    (String)
                            ManagementFactory.getPlatformMBeanServer()
                                    .invoke(
                                            new ObjectName(
                                                    "com.sun.management:type=DiagnosticCommand"),
                                            "threadPrint",
                                            new Object[] {new String[0]},
                                            new String[] {String[].class.getName()});
            var threads = THREAD.matcher(threadDump);
            while (threads.find()) {
                kindById.put(
                        Long.valueOf(threads.group(2)),
                        INSTANCE_PARTS.matcher(threads.group(1)).replaceAll("").replace(' ', '-'));
            }
        } catch (JMException e) {
            return Map.of();
        }
        return kindById;
    }
}
