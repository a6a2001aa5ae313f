package io.moldau.benchmarks.compare;

import java.util.List;
import java.util.concurrent.TimeUnit;

/// The workloads that measure a cluster in the first minute after a restart.
record RestartWorkloads(Options options, Cluster cluster, Clients clients, Measurement metrics) {

    private record Window(int fromSecond, int toSecond) {
        String name() {
            return "seconds_" + fromSecond + "_to_" + toSecond;
        }
    }

    private static final List<Window> WINDOWS = List.of(new Window(5, 15), new Window(30, 60));

    /// Measures the warm cluster first, so that the client's JVM is warm after the restart.
    void loadAfterStart(ContinuousLoad.Kind kind) throws Exception {
        double warmRate;
        try (var load = ContinuousLoad.start(kind, clients)) {
            TimeUnit.SECONDS.sleep(options.warmupSeconds);
            long before = load.completed();
            metrics.begin();
            TimeUnit.SECONDS.sleep(options.durationSeconds);
            long operations = load.completed() - before;
            warmRate = operations / metrics.elapsedSeconds();
            metrics.put("warm_" + kind.operations + "_per_s", warmRate);
            metrics.putCpuPer(kind.cpuUnit, operations / kind.operationsPerCpuUnit);
            finish(kind, load);
        }
        cluster.stop();
        cluster.start();
        try (var fresh = new Clients(cluster.bootstrapServers(), options)) {
            fresh.awaitAllNodes();
            measureWindows(kind, fresh, warmRate);
        }
    }

    private void measureWindows(ContinuousLoad.Kind kind, Clients fresh, double warmRate)
            throws Exception {
        try (var load = ContinuousLoad.start(kind, fresh)) {
            long startNs = System.nanoTime();
            for (var window : WINDOWS) {
                sleepUntil(startNs, window.fromSecond());
                long before = load.completed();
                long windowNs = System.nanoTime();
                sleepUntil(startNs, window.toSecond());
                double rate = (load.completed() - before) / Measurement.secondsSince(windowNs);
                metrics.put(window.name() + "_per_s", rate);
                metrics.put(window.name() + "_percent_of_warm", 100 * rate / warmRate);
            }
            finish(kind, load);
        }
    }

    private static void sleepUntil(long startNs, int second) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(startNs + TimeUnit.SECONDS.toNanos(second) - System.nanoTime());
    }

    private void finish(ContinuousLoad.Kind kind, ContinuousLoad load) throws Exception {
        load.finish();
        if (kind == ContinuousLoad.Kind.PRODUCE) {
            clients.expectRecords(load.topic(), RecordWorkloads.PARTITIONS, load.completed());
        }
        clients.deleteTopics(List.of(load.topic()));
    }

    /// Times a start on existing data, and measures the nodes when they have been idle for a while.
    void idle() throws Exception {
        cluster.stop();
        try (var fresh = new Clients(cluster.bootstrapServers(), options)) {
            metrics.begin();
            cluster.start();
            fresh.awaitAllNodes();
            metrics.putElapsed("first_response");
        }
        TimeUnit.SECONDS.sleep(options.warmupSeconds);
        metrics.put("threads_per_node", cluster.threads() / (double) options.nodes);
        metrics.put("rss_mib_per_node", cluster.rssMib() / options.nodes);
    }
}
