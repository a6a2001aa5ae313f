package io.moldau.benchmarks.compare;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The rounds of a benchmark, in the order in which they ran.
///
/// @param results the measured rounds, and any failure
/// @param warmups the rounds that do not count
@NullMarked
public record Rounds(List<Result> results, List<Result> warmups) {
    static Rounds withoutWarmup(List<Result> results) {
        return new Rounds(results, List.of());
    }

    public boolean failed() {
        return results.stream().anyMatch(Result::failed);
    }

    Rounds plus(Rounds later) {
        return new Rounds(
                Stream.concat(results.stream(), later.results.stream()).toList(),
                Stream.concat(warmups.stream(), later.warmups.stream()).toList());
    }
}
