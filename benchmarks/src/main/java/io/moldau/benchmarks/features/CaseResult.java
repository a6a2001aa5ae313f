package io.moldau.benchmarks.features;

import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// The stored timings of a case. A label or a size that was not measured is absent.
@NullMarked
record CaseResult(Map<FeatureOptions.Label, Run> runs) {
    /// The timings of one executable, and those of the peer that alternated with them.
    record Run(String commit, Map<Scale, Timing> moldau, Map<Scale, Timing> peer) {}

    CaseResult() {
        this(new EnumMap<>(FeatureOptions.Label.class));
    }

    /// Returns the run to which new timings are added.
    Run update(FeatureOptions.Label label, String commit) {
        return runs.merge(
                label,
                new Run(commit, new EnumMap<>(Scale.class), new EnumMap<>(Scale.class)),
                (stored, _) -> new Run(commit, stored.moldau(), stored.peer()));
    }
}
