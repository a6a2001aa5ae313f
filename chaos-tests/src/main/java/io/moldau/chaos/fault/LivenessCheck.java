package io.moldau.chaos.fault;

import io.moldau.chaos.timeline.Outage;
import io.moldau.chaos.timeline.Outage.Service;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Decides whether writes and offset commits resume in time while a fault is active.
///
/// They must if the faults of the episode have affected at most one rack, because the other racks
/// then have a majority of the voters and `min.insync.replicas` replicas of every partition. A node
/// counts as affected until the episode ends, since it may still be catching up. The deadline
/// restarts whenever a fault starts or ends. Thread-safe.
public final class LivenessCheck {
    private final Supplier<List<Outage>> openOutages;
    private final IntFunction<String> racks;
    private final Duration deadline;
    private final Set<String> affectedRacks = new HashSet<>();
    private long lastChangeNanos;
    private boolean isEnabled;

    /// The result of one evaluation.
    sealed interface Verdict {
        /// Nothing is unavailable that must be available.
        record Satisfied() implements Verdict {}

        /// Something is unavailable, and its deadline has not passed.
        record Waiting() implements Verdict {}

        record Violated(String message) implements Verdict {}
    }

    /// Creates a check that is disabled.
    ///
    /// @param openOutages returns the current outages, each up to the present
    /// @param racks returns the rack of a node
    public LivenessCheck(
            Supplier<List<Outage>> openOutages, IntFunction<String> racks, Duration deadline) {
        this.openOutages = openOutages;
        this.racks = racks;
        this.deadline = deadline;
    }

    /// Must be called only if all nodes are expected to meet the deadline.
    public synchronized void enable() {
        isEnabled = true;
    }

    synchronized boolean isEnabled() {
        return isEnabled;
    }

    synchronized void onEpisodeStarted() {
        affectedRacks.clear();
    }

    /// Records that a fault started or ended, or now affects more nodes.
    synchronized void onChange(Collection<Integer> affectedNodes, long nowNanos) {
        affectedNodes.forEach(id -> affectedRacks.add(racks.apply(id)));
        lastChangeNanos = nowNanos;
    }

    /// @param startedByNanos outages that started later are ignored, so that a fault ends even if
    ///   some request is always in flight
    synchronized Verdict evaluate(long startedByNanos) {
        if (!isEnabled || affectedRacks.size() > 1) {
            return new Verdict.Satisfied();
        }
        var open =
                openOutages.get().stream()
                        .filter(outage -> outage.fromNanos() <= startedByNanos)
                        .toList();
        if (open.stream().anyMatch(outage -> waitedNanos(outage) > deadline.toNanos())) {
            return new Verdict.Violated(
                    describe(
                            open.stream()
                                    .filter(outage -> 2 * waitedNanos(outage) > deadline.toNanos())
                                    .toList()));
        }
        return open.isEmpty() ? new Verdict.Satisfied() : new Verdict.Waiting();
    }

    private long waitedNanos(Outage outage) {
        return outage.toNanos() - Math.max(outage.fromNanos(), lastChangeNanos);
    }

    private String describe(List<Outage> outages) {
        var subjects =
                outages.stream()
                        .map(outage ->
                                String.format(
                                        Locale.ROOT,
                                        "%s %s (%.0f s)",
                                        outage.service() == Service.WRITES ? "partition" : "group",
                                        outage.name(),
                                        outage.nanos() / 1e9))
                        .collect(Collectors.joining(", "));
        return "writes or offset commits did not resume within %s s: %s"
                .formatted(deadline.toSeconds(), subjects);
    }
}
