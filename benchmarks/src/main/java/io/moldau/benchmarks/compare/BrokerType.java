package io.moldau.benchmarks.compare;

import java.util.List;
import java.util.Locale;

/// The systems under comparison.
public enum BrokerType {
    KAFKA,
    MOLDAU,

    /// Another Moldau executable, which takes Kafka's place in the comparison.
    BASELINE;

    /// Returns the system that Moldau is compared with in these results.
    static BrokerType referenceOf(List<Result> results) {
        return results.stream().anyMatch(result -> result.system().equals(BASELINE.toString()))
                ? BASELINE
                : KAFKA;
    }

    boolean isMoldau() {
        return this != KAFKA;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
