package io.moldau.chaos.soak;

import io.moldau.chaos.run.ManagedCluster;
import io.moldau.chaos.soak.load.Load;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// One soak test, from starting the nodes to stopping them.
@NullMarked
final class SoakRun {
    static final String SAMPLES_FILE = "samples.jsonl";

    private static final long INTERVAL_MS_MIN = 5_000;
    private static final long INTERVAL_MS_MAX = 10_000;

    /// The interval is shorter in a run that would have fewer samples.
    private static final int SAMPLES_MIN = 720;

    private static final long PROGRESS_INTERVAL_S = 60;
    private static final int PRINTED_FAILURES_MAX = 100;

    private final SoakConfig config;
    private final PrintWriter out;
    private final CountDownLatch stopRequest = new CountDownLatch(1);
    private final AtomicInteger failures = new AtomicInteger();
    private final List<Sample> samples = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private volatile long startNanos = System.nanoTime();

    /// Includes the operations after the last sample, whose failures may explain the abort.
    private @Nullable LoadTotals totalsAtAbort;

    /// @param out receives the progress output
    SoakRun(SoakConfig config, PrintWriter out) {
        this.config = config;
        this.out = out;
    }

    /// Ends the run early, which then reports on its samples so far. Thread-safe.
    void stop() {
        print("interrupted; stopping the nodes");
        stopRequest.countDown();
    }

    private boolean isStopped() {
        return stopRequest.getCount() == 0;
    }

    /// @throws IllegalStateException if the nodes cannot be started
    SoakReport run() throws IOException, InterruptedException {
        try (var cluster = new SoakCluster(config)) {
            print("starting %s nodes".formatted(SoakCluster.NODES));
            cluster.start(this::isStopped);
            if (!isStopped()) {
                runLoad(cluster);
                problems.addAll(cluster.stop());
            }
        }
        var analysis = new SampleAnalysis(samples);
        problems.addAll(analysis.problems());
        if (problems.isEmpty() && !config.keepData()) {
            ManagedCluster.delete(config.nodesDirectory());
        }
        var totals = totalsAtAbort != null ? totalsAtAbort : analysis.totals();
        return new SoakReport(analysis, totals, problems, config.outputDirectory());
    }

    private void runLoad(SoakCluster cluster) throws InterruptedException {
        try (var load = cluster.newLoad()) {
            start(load);
            try {
                sampleUntilEnd(cluster.probes(), load);
            } catch (IOException | UncheckedIOException | IllegalStateException e) {
                totalsAtAbort = new LoadTotals(seconds(), load.counts());
                throw e;
            }
            dumpHeapsOfGrowingNodes(cluster.probes());
        } catch (IOException | UncheckedIOException | IllegalStateException e) {
            problems.add("run aborted: " + e.getMessage());
        }
    }

    private void start(Load load) throws InterruptedException {
        load.prepare(SoakCluster.NODES);
        if (config.duration().compareTo(SampleAnalysis.DURATION_MIN) >= 0) {
            print("filling the list of deleted topics");
            load.fillDeletedTopics(this::isStopped);
        }
        startNanos = System.nanoTime();
        load.start(failure -> {
            int number = failures.incrementAndGet();
            if (number <= PRINTED_FAILURES_MAX) {
                print("failed: " + failure);
            } else if (number == PRINTED_FAILURES_MAX + 1) {
                print("further failures are only counted");
            }
        });
        print(
                "load started on %s nodes; the samples are in %s"
                        .formatted(
                                SoakCluster.NODES, config.outputDirectory().resolve(SAMPLES_FILE)));
    }

    private void sampleUntilEnd(List<NodeProbe> probes, Load load)
            throws IOException, InterruptedException {
        long endSeconds = config.duration().toSeconds();
        long previousSeconds = 0;
        while (previousSeconds < endSeconds
                && !stopRequest.await(pauseMs(), TimeUnit.MILLISECONDS)) {
            var sample = sample(probes, load);
            if (previousSeconds < endSeconds / 2 && sample.seconds() >= endSeconds / 2) {
                saveDetails(probes, "middle");
            }
            if (sample.seconds() / PROGRESS_INTERVAL_S > previousSeconds / PROGRESS_INTERVAL_S) {
                print(SoakReport.progressOf(sample));
            }
            previousSeconds = sample.seconds();
        }
        if (!samples.isEmpty()) {
            saveDetails(probes, "end");
        }
    }

    /// The pause is random, so that the samples do not follow the period of a task of the nodes.
    private long pauseMs() {
        long meanMs =
                Math.clamp(
                        config.duration().toMillis() / SAMPLES_MIN,
                        INTERVAL_MS_MIN,
                        INTERVAL_MS_MAX);
        return ThreadLocalRandom.current().nextLong(meanMs / 2, meanMs * 3 / 2);
    }

    private Sample sample(List<NodeProbe> probes, Load load)
            throws IOException, InterruptedException {
        var nodes = new ArrayList<Sample.Usage>();
        for (var probe : probes) {
            try {
                nodes.add(probe.sample());
            } catch (IOException e) {
                throw new IOException(
                        "cannot measure node %s: %s".formatted(nodes.size() + 1, e.getMessage()),
                        e);
            }
        }
        var sample = new Sample(seconds(), nodes, load.counts());
        samples.add(sample);
        Files.writeString(
                config.outputDirectory().resolve(SAMPLES_FILE),
                SoakReport.jsonOf(sample) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        return sample;
    }

    private void saveDetails(List<NodeProbe> probes, String time)
            throws IOException, InterruptedException {
        var directory = Files.createDirectories(config.outputDirectory().resolve(time));
        for (int i = 0; i < probes.size(); i++) {
            probes.get(i).saveDetails(directory.resolve("node-" + (i + 1)));
        }
    }

    private void dumpHeapsOfGrowingNodes(List<NodeProbe> probes)
            throws IOException, InterruptedException {
        var analysis = new SampleAnalysis(samples);
        if (analysis.isConclusive() || config.keepData()) {
            for (int node :
                    analysis.trends().stream()
                            .filter(Trend::grows)
                            .map(Trend::node)
                            .distinct()
                            .toList()) {
                probes.get(node - 1).dumpHeap();
            }
        }
    }

    private long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    }

    private void print(String message) {
        long seconds = seconds();
        out.printf(Locale.ROOT, "%3d:%02d  %s%n", seconds / 60, seconds % 60, message);
        out.flush();
    }
}
