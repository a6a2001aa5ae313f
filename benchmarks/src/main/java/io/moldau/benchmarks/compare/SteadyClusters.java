package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/// The clusters of one workload with `--steady`. Each starts before its first round and keeps
/// running while the other is measured.
final class SteadyClusters implements SteadySchedule.Systems, AutoCloseable {
    private final Options options;
    private final Workload workload;
    private final Path directory;
    private final Map<BrokerType, Cluster> clusters = new LinkedHashMap<>();

    SteadyClusters(Options options, Workload workload, Path directory) {
        this.options = options;
        this.workload = workload;
        this.directory = directory;
    }

    @Override
    public SteadySchedule.Round runRound(BrokerType system)
            throws IOException, InterruptedException {
        var home = directory.resolve(system.toString());
        try {
            var cluster = clusters.containsKey(system) ? clusters.get(system) : start(system, home);
            long startNs = System.nanoTime();
            var metrics = WorkloadRunner.supervise(cluster, () -> measure(cluster));
            double seconds = Measurement.secondsSince(startNs);
            printProgress(system, metrics);
            WorkloadRunner.supervise(cluster, cluster::awaitFileRemoval);
            return new SteadySchedule.Round(Result.success(system, workload, metrics), seconds);
        } catch (ExecutionException e) {
            var error = WorkloadRunner.saveError(home, e.getCause());
            return new SteadySchedule.Round(Result.failure(system, workload, error), 0);
        }
    }

    private Cluster start(BrokerType system, Path home)
            throws IOException, InterruptedException, ExecutionException {
        var cluster = new Cluster(system, options, home, workload.isBesideLoad());
        clusters.put(system, cluster);
        System.err.println("Starting " + system + " on " + cluster.bootstrapServers());
        WorkloadRunner.supervise(cluster, cluster::startEmpty);
        return cluster;
    }

    private Map<String, Double> measure(Cluster cluster) throws Exception {
        long startNs = System.nanoTime();
        double otherCpuSeconds = cpuSecondsExcept(cluster);
        var metrics = new LinkedHashMap<>(WorkloadDispatcher.run(workload, options, cluster));
        metrics.put(
                "other_system_cores",
                (cpuSecondsExcept(cluster) - otherCpuSeconds) / Measurement.secondsSince(startNs));
        return metrics;
    }

    private double cpuSecondsExcept(Cluster measured) {
        clusters.values().forEach(Cluster::requireAlive);
        return clusters.values().stream()
                .filter(cluster -> cluster.type() != measured.type())
                .mapToDouble(Cluster::cpuSeconds)
                .sum();
    }

    private void printProgress(BrokerType system, Map<String, Double> metrics) {
        var line = new StringBuilder("  " + system + " " + workload + ":");
        metrics.forEach((name, value) -> {
            if (name.matches(Warmup.COMPARED_METRICS) || name.equals(Measurement.JIT_PERCENT)) {
                line.append(' ').append(name).append('=').append(Report.number(value));
            }
        });
        System.err.println(line);
    }

    @Override
    public void close() {
        clusters.values().forEach(Cluster::close);
    }
}
