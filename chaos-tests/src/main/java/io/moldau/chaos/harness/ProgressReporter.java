package io.moldau.chaos.harness;

import io.moldau.chaos.fault.FaultKind;
import io.moldau.chaos.fault.Nemesis;
import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.timeline.ClusterSample;
import io.moldau.chaos.timeline.FaultSpan;
import io.moldau.chaos.timeline.LoadSample;
import io.moldau.chaos.timeline.RunClock;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Prints the progress of a run and records its faults. Thread-safe.
final class ProgressReporter implements Nemesis.Listener {
    private final RunClock clock;
    private final PrintWriter out;
    private final Consumer<FaultSpan> history;
    private final List<FaultSpan> spans = Collections.synchronizedList(new ArrayList<>());
    private final List<String> failures = Collections.synchronizedList(new ArrayList<>());
    private final Map<FaultKind, String> lastSkipReasons = new EnumMap<>(FaultKind.class);
    private final Map<FaultKind, Integer> skipCounts = new EnumMap<>(FaultKind.class);

    /// @param history receives each fault after it has ended
    ProgressReporter(RunClock clock, PrintWriter out, Consumer<FaultSpan> history) {
        this.clock = clock;
        this.out = out;
        this.history = history;
    }

    @Override
    public void onStarted(FaultKind kind, String target) {
        print("%-17s %s".formatted(kind.label(), target));
    }

    @Override
    public void onEnded(FaultSpan span) {
        spans.add(span);
        history.accept(span);
        print(
                String.format(
                        Locale.ROOT,
                        "%-17s %s: reverted after %.1f s%s",
                        span.kind(),
                        span.target(),
                        (span.endNanos() - span.startNanos()) / 1e9,
                        span.details().isEmpty() ? "" : " (" + span.details() + ")"));
    }

    @Override
    public void onFailed(FaultKind kind, String reason) {
        failures.add(kind.label() + ": " + reason);
        print("%-17s FAILED: %s".formatted(kind.label(), reason));
    }

    @Override
    public void onSkipped(FaultKind kind, String reason) {
        synchronized (skipCounts) {
            skipCounts.merge(kind, 1, Integer::sum);
            lastSkipReasons.put(kind, reason);
        }
        print("%-17s skipped: %s".formatted(kind.label(), reason));
    }

    void print(String text) {
        synchronized (out) {
            out.printf(Locale.ROOT, "%s  %s%n", time(), text);
            out.flush();
        }
    }

    private String time() {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(clock.nanos());
        return String.format(Locale.ROOT, "%3d:%02d", seconds / 60, seconds % 60);
    }

    void print(LoadSample load, ClusterSample cluster) {
        var unhealthy = ClusterMonitor.unhealthyPartitions(cluster).size();
        print(
                "%s acks/s, p99 %s ms, lag %s, %s of %s partitions in sync, %s faults"
                        .formatted(
                                load.acknowledged(),
                                load.latencyP99Micros() / 1000,
                                load.lag(),
                                cluster.partitions().size() - unhealthy,
                                cluster.partitions().size(),
                                spans.size()));
    }

    /// Returns the injected faults, ordered by start time.
    List<FaultSpan> spans() {
        synchronized (spans) {
            var sorted = new ArrayList<>(spans);
            sorted.sort((one, other) -> Long.compare(one.startNanos(), other.startNanos()));
            return sorted;
        }
    }

    /// Returns a message for each fault that failed to be injected or reverted.
    List<String> failures() {
        synchronized (failures) {
            return List.copyOf(failures);
        }
    }

    /// Returns a message for each skipped fault kind, with the count and the most recent reason.
    List<String> skipped() {
        synchronized (skipCounts) {
            return skipCounts.entrySet().stream()
                    .map(entry ->
                            "%s was skipped %s times: %s"
                                    .formatted(
                                            entry.getKey().label(),
                                            entry.getValue(),
                                            lastSkipReasons.get(entry.getKey())))
                    .toList();
        }
    }
}
