package io.moldau.benchmarks.compare;

import io.moldau.chaos.run.ProcessStats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/// The clusters of an [Alternation]. Each starts before its first round and keeps running while
/// another is measured. A round ends only when its deferred work can no longer slow the next one.
@NullMarked
final class RunningClusters implements AutoCloseable {
    /// The clusters are idle if together they use less than this in one [#IDLE_INTERVAL].
    private static final double IDLE_CORES = 0.35;

    private static final Duration IDLE_INTERVAL = Duration.ofMillis(100);
    private static final int IDLE_INTERVALS_MAX = 10;

    /// A thread of this priority gets six times the CPU time of another.
    private static final int WARMUP_NICE = -8;

    interface Work {
        /// Returns the metrics of one round.
        Map<String, Double> run(Cluster cluster) throws Exception;
    }

    private final Options options;
    private final Path directory;
    private final boolean isBesideLoad;
    private final Map<BrokerType, Cluster> clusters = new LinkedHashMap<>();
    private boolean isWarmingUp;

    /// @param isBesideLoad see [Workload#isBesideLoad()]
    RunningClusters(Options options, Path directory, boolean isBesideLoad) {
        this.options = options;
        this.directory = directory;
        this.isBesideLoad = isBesideLoad;
    }

    /// Gives the JIT compilers priority during the warm-up. Otherwise the many threads of a load
    /// leave them only a third of a small machine.
    Rounds run(Alternation alternation, List<Alternation.Trial> trials)
            throws IOException, InterruptedException {
        setWarmingUp(true);
        return alternation.run(trials, () -> setWarmingUp(false));
    }

    private void setWarmingUp(boolean value) throws IOException, InterruptedException {
        isWarmingUp = value;
        int nice = value ? WARMUP_NICE : 0;
        boolean isSet = CompilerThreads.setNice(ProcessHandle.current().pid(), nice);
        for (var cluster : clusters.values()) {
            for (int id = 1; id <= cluster.size(); id++) {
                isSet &= CompilerThreads.setNice(cluster.pid(id), nice);
            }
        }
        if (!isSet) {
            System.err.println(
                    "renice failed for the JIT compilers; without CAP_SYS_NICE, the warm-up takes longer");
        }
    }

    /// Returns a trial whose rounds each run the whole workload.
    Alternation.Trial trial(BrokerType system, Workload workload, Options workloadOptions) {
        return () ->
                runRound(
                        system,
                        workload.toString(),
                        cluster -> WorkloadDispatcher.run(workload, workloadOptions, cluster));
    }

    Result runRound(BrokerType system, String workload, Work work)
            throws IOException, InterruptedException {
        var home = Files.createDirectories(directory.resolve(system.toString()));
        try {
            var running = clusters.get(system);
            var cluster = running == null ? start(system, home) : running;
            var metrics = WorkloadRunner.supervise(cluster, () -> measure(cluster, work));
            return new Result(system.toString(), workload, metrics, "");
        } catch (ExecutionException e) {
            var error = WorkloadRunner.saveError(home, e.getCause());
            return new Result(system.toString(), workload, Map.of(), error);
        }
    }

    private Cluster start(BrokerType system, Path home)
            throws IOException, InterruptedException, ExecutionException {
        var cluster = new Cluster(system, options, home, isBesideLoad);
        clusters.put(system, cluster);
        System.err.println("Starting " + system + " on " + cluster.bootstrapServers());
        WorkloadRunner.supervise(cluster, cluster::startEmpty);
        setWarmingUp(isWarmingUp);
        return cluster;
    }

    private Map<String, Double> measure(Cluster cluster, Work work) throws Exception {
        long startNs = System.nanoTime();
        double otherCpuSeconds = cpuSeconds() - cluster.cpuSeconds();
        double outsideCpuSeconds = outsideCpuSeconds();
        var metrics = new LinkedHashMap<>(work.run(cluster));
        double seconds = Measurement.secondsSince(startNs);
        metrics.put(
                Measurement.OTHER_SYSTEM_CORES,
                Math.max(0, cpuSeconds() - cluster.cpuSeconds() - otherCpuSeconds) / seconds);
        metrics.put(
                Measurement.OUTSIDE_CORES,
                Math.max(0, outsideCpuSeconds() - outsideCpuSeconds) / seconds);
        metrics.put("rss_mib_per_node", cluster.rssMib() / cluster.size());

        cluster.awaitFileRemoval();
        cluster.syncFiles();
        awaitIdle();
        return metrics;
    }

    private void awaitIdle() throws InterruptedException {
        for (int i = 0; i < IDLE_INTERVALS_MAX; i++) {
            double before = cpuSeconds();
            Thread.sleep(IDLE_INTERVAL);
            if (cpuSeconds() - before < IDLE_CORES * IDLE_INTERVAL.toMillis() / 1e3) {
                return;
            }
        }
    }

    private double cpuSeconds() {
        clusters.values().forEach(Cluster::requireAlive);
        return clusters.values().stream().mapToDouble(Cluster::cpuSeconds).sum();
    }

    /// Returns the CPU time of all but the brokers and the client, including that which the host of
    /// a virtual machine has withheld.
    private double outsideCpuSeconds() throws IOException {
        // The fields are user, nice, system, idle, iowait, irq, softirq and steal; see
        // proc_stat(5).
        var fields = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1);
        long busyTicks =
                IntStream.of(1, 2, 3, 6, 7, 8).mapToLong(i -> Long.parseLong(fields[i])).sum();
        double clientSeconds = ProcessStats.cpuMs(ProcessHandle.current().pid()) / 1e3;
        return busyTicks / CompilerThreads.TICKS_PER_SECOND - cpuSeconds() - clientSeconds;
    }

    @Override
    public void close() {
        clusters.values().forEach(Cluster::close);
    }
}
