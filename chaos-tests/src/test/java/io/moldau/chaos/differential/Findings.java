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
final class Findings {
    private final Consumer<String> reader;

    /// The reports of the reproducible differences, by kind.
    private final Map<String, String> found = new TreeMap<>();

    /// The number of differences of each kind that did not recur when their sequence was replayed,
    /// which means that the responses depend on timing.
    private final Map<String, Integer> fleeting = new TreeMap<>();

    private final Set<String> seen = new HashSet<>();
    private final Set<String> lookedAt = new HashSet<>();

    /// @param reader receives the reports
    Findings(Consumer<String> reader) {
        this.reader = reader;
    }

    /// Replays and shrinks a difference, unless one of its kind is already confirmed or being
    /// replayed.
    ///
    /// @param told the report of the difference with all steps before it
    /// @param comesAgain replays the steps and returns whether the difference recurs
    /// @param shortened shrinks the sequence and returns its report
    void add(String kind, String told, BooleanSupplier comesAgain, Supplier<String> shortened) {
        if (!begins(kind, told)) {
            return;
        }
        var result = comesAgain.getAsBoolean() ? shortened.get() : null;
        synchronized (this) {
            lookedAt.remove(kind);
            if (result == null) {
                fleeting.merge(kind, 1, Integer::sum);
            } else {
                found.put(kind, result);
                reader.accept("found: " + result);
            }
        }
    }

    private synchronized boolean begins(String kind, String told) {
        if (found.containsKey(kind) || !lookedAt.add(kind)) {
            return false;
        }
        if (seen.add(kind)) {
            reader.accept("seen: " + told);
        }
        return true;
    }

    synchronized int count() {
        return found.size();
    }

    synchronized List<String> all() {
        return List.copyOf(found.values());
    }

    synchronized Map<String, Integer> fleeting() {
        return Map.copyOf(fleeting);
    }
}
