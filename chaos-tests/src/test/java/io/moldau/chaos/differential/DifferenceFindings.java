package io.moldau.chaos.differential;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The differences that a run has found, one of each kind. Each kind is printed when it is first
/// seen, because replaying and shrinking it may fail or never finish. Thread-safe.
final class DifferenceFindings {
    private final Consumer<String> output;

    /// The reports of the reproducible differences, by kind.
    private final Map<String, String> confirmed = new TreeMap<>();

    /// The number of differences of each kind that did not recur when their sequence was replayed,
    /// which means that the responses depend on timing.
    private final Map<String, Integer> notReproduced = new TreeMap<>();

    private final Set<String> seen = new HashSet<>();

    /// @param output receives the reports
    DifferenceFindings(Consumer<String> output) {
        this.output = output;
    }

    /// Replays and shrinks the first difference of a kind. A second one confirms the kind, whatever
    /// the replays show.
    ///
    /// @param report the report of the difference with all steps before it
    /// @param reproduces replays the steps and returns whether the difference recurs
    /// @param shrunkReport shrinks the sequence and returns its report
    void add(
            String kind, String report, BooleanSupplier reproduces, Supplier<String> shrunkReport) {
        if (!tryStartInvestigation(kind, report)) {
            return;
        }
        var result = reproduces.getAsBoolean() ? shrunkReport.get() : null;
        synchronized (this) {
            if (result == null) {
                notReproduced.merge(kind, 1, Integer::sum);
            } else {
                confirmed.put(kind, result);
                output.accept("found: " + result);
            }
        }
    }

    private synchronized boolean tryStartInvestigation(String kind, String report) {
        if (seen.add(kind)) {
            output.accept("seen: " + report);
            return true;
        }
        if (confirmed.putIfAbsent(kind, report) == null) {
            output.accept("seen again: " + report);
        }
        return false;
    }

    synchronized int count() {
        return confirmed.size();
    }

    synchronized List<String> all() {
        return List.copyOf(confirmed.values());
    }

    synchronized Map<String, Integer> notReproduced() {
        return Map.copyOf(notReproduced);
    }
}
