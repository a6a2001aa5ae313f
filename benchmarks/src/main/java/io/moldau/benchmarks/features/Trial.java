package io.moldau.benchmarks.features;

import io.moldau.benchmarks.compare.Cluster;
import io.moldau.benchmarks.compare.Measurement;
import io.moldau.chaos.run.ProcessStats;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// One run of a case, or of its peer, at one size. The action calls a `time` method exactly once;
/// all else that it does is not measured.
@NullMarked
final class Trial {
    /// Ends an action whose timed operation has reached the limit.
    static final class CutOffException extends Exception {}

    /// Prepares the input, times one operation with its [Trial], and verifies the result.
    interface Action {
        void run(Trial trial) throws Exception;
    }

    interface Operation {
        void run() throws Exception;
    }

    private final Fixture fixture;
    private final int size;
    private final Duration limit;
    private @Nullable Timing timing;

    Trial(Fixture fixture, int size, Duration limit) {
        this.fixture = fixture;
        this.size = size;
        this.limit = limit;
    }

    Fixture fixture() {
        return fixture;
    }

    int size() {
        return size;
    }

    Timing timing() {
        return Objects.requireNonNull(timing, "the action has timed nothing");
    }

    /// Times a command that must succeed.
    ///
    /// @return the file with its standard output, which the next command replaces
    Path time(ProcessBuilder command) throws Exception {
        return time(command, 0);
    }

    Path time(ProcessBuilder command, int expectedStatus) throws Exception {
        var peak = fixture.file("command.peak");
        var line = new ArrayList<>(List.of("time", "--quiet", "--format=%M", "--output=" + peak));
        line.addAll(command.command());
        var output = redirect(command.command(line));
        long startNs = System.nanoTime();
        if (!execute(command, expectedStatus, limit)) {
            throw cutOff();
        }
        double seconds = Measurement.secondsSince(startNs);
        record(seconds, Long.parseLong(Files.readString(peak).strip()) / 1024.0);
        return output;
    }

    /// Times an operation of this process, and measures the memory of the cluster's nodes.
    void time(Cluster cluster, Operation operation) throws Exception {
        for (int id = 1; id <= cluster.size(); id++) {
            // Sets the peak to the current resident size.
            Files.writeString(Path.of("/proc/" + cluster.pid(id) + "/clear_refs"), "5");
        }
        long peakBeforeBytes = peakBytes(cluster);
        double seconds = secondsOf(operation);
        record(seconds, (peakBytes(cluster) - peakBeforeBytes) / (double) (1 << 20));
    }

    /// Times an operation, and then asks for the memory that it has needed.
    void time(Operation operation, Callable<Double> memoryMib) throws Exception {
        double seconds = secondsOf(operation);
        record(seconds, memoryMib.call());
    }

    /// Times an operation whose memory is of no interest.
    void time(Operation operation) throws Exception {
        time(operation, () -> 0.0);
    }

    /// Runs a command of the set-up, which must succeed.
    ///
    /// @return the file with its standard output, which the next command replaces
    Path run(ProcessBuilder command) throws Exception {
        var output = redirect(command);
        if (!execute(command, 0, limit.multipliedBy(10))) {
            throw new TimeoutException("timed out waiting for " + command.command());
        }
        return output;
    }

    static long peakBytes(Cluster cluster) {
        return cluster.stats().stream().mapToLong(ProcessStats::peakResidentBytes).sum();
    }

    private Path redirect(ProcessBuilder command) {
        command.redirectError(fixture.file("command.err").toFile());
        var output = fixture.file("command.out");
        if (command.redirectOutput().equals(Redirect.PIPE)) {
            command.redirectOutput(output.toFile());
        }
        return output;
    }

    /// Returns false if the command was killed at the timeout.
    private boolean execute(ProcessBuilder command, int expectedStatus, Duration timeout)
            throws IOException, InterruptedException {
        var process = command.start();
        process.getOutputStream().close();
        try {
            if (!process.waitFor(timeout)) {
                return false;
            }
        } finally {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly().onExit().join();
            }
        }
        if (process.exitValue() != expectedStatus) {
            var errors = Files.readString(fixture.file("command.err")).strip();
            throw new IOException(
                    "the command exited with status %s: %.1000s"
                            .formatted(process.exitValue(), errors));
        }
        return true;
    }

    private double secondsOf(Operation operation) throws Exception {
        var task =
                new FutureTask<>(() -> {
                    long startNs = System.nanoTime();
                    operation.run();
                    return Measurement.secondsSince(startNs);
                });
        Thread.ofPlatform().daemon().start(task);
        try {
            return task.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            task.cancel(/* mayInterruptIfRunning= */ true);
            throw cutOff();
        }
    }

    private void record(double seconds, double memoryMib) {
        if (timing != null) {
            throw new IllegalStateException("an action must time only one operation");
        }
        timing =
                new Timing(
                        Math.round(seconds * 1e4) / 1e4,
                        Math.rint(memoryMib),
                        /* isCutOff= */ false);
    }

    private CutOffException cutOff() {
        timing = new Timing((double) limit.toSeconds(), 0, /* isCutOff= */ true);
        return new CutOffException();
    }
}
