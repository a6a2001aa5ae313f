package io.moldau.chaos.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Removes the steps of a sequence that are not needed to reproduce a difference.
///
/// Source: Zeller and Hildebrandt, Simplifying and Isolating Failure-Inducing Input, 2002.
final class SequenceShrinker {
    private SequenceShrinker() {}

    /// @param reproduces whether a shorter sequence still shows the difference
    static <T> List<T> shrink(List<T> steps, Predicate<List<T>> reproduces) {
        var kept = List.copyOf(steps);
        for (int length = Math.max(1, kept.size() / 2); length > 0; length /= 2) {
            for (int from = kept.size() - length; from > -length; from -= length) {
                var shorter = new ArrayList<>(kept);
                shorter.subList(Math.max(0, from), Math.min(kept.size(), from + length)).clear();
                if (shorter.size() < kept.size() && reproduces.test(shorter)) {
                    kept = List.copyOf(shorter);
                }
            }
        }
        return kept;
    }
}
