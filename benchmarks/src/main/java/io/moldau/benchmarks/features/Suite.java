package io.moldau.benchmarks.features;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// Cases that share one [Fixture]. All run in their order at one size before any runs at the next
/// size. A case must also work if it is the only one that runs.
///
/// @param name a part of the name of the results file
@NullMarked
record Suite(String name, List<Case> cases) {
    /// Returns the cases in whose `SUITE/NAME` the expression is found.
    List<Case> casesMatching(Pattern expression) {
        return cases.stream()
                .filter(each -> expression.matcher(name + "/" + each.name()).find())
                .toList();
    }
}
