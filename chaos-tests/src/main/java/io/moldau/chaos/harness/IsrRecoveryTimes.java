package io.moldau.chaos.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/// Collects, for each episode, the time from reverting its last fault until all replicas of all
/// partitions were in sync. Not thread-safe.
final class IsrRecoveryTimes {
    private final List<Duration> durations = new ArrayList<>();

    void add(Duration duration) {
        durations.add(duration);
    }

    double percentileSeconds(double quantile) {
        if (durations.isEmpty()) {
            return 0;
        }
        var sorted = new ArrayList<>(durations);
        Collections.sort(sorted);
        int index = (int) Math.ceil(quantile * sorted.size()) - 1;
        return sorted.get(Math.max(0, index)).toMillis() / 1e3;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "all replicas in sync again after p50 %.1f s, p99 %.1f s, at most %.1f s (%s"
                        + " times)",
                percentileSeconds(0.5),
                percentileSeconds(0.99),
                percentileSeconds(1),
                durations.size());
    }
}
