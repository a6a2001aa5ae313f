package io.moldau.cli.top;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/// Computes per-second rates between two scrapes.
record Growth(Reading earlier, Reading later) {
    private double seconds() {
        double nanos = Math.max(1, later.atNanos() - earlier.atNanos());
        return nanos / TimeUnit.SECONDS.toNanos(1);
    }

    /// @param counter extracts the counter from a node's metrics
    /// @return empty unless the node responded to both scrapes
    OptionalDouble ofNode(int nodeId, ToDoubleFunction<MetricsPage> counter) {
        var now = later.page(nodeId);
        var before = earlier.page(nodeId);
        return now.isEmpty() || before.isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of(
                        grown(counter.applyAsDouble(before.get()), counter.applyAsDouble(now.get()))
                                / seconds());
    }

    /// Returns the rate of each series of a counter, summed over all nodes.
    Map<Map<String, String>, Double> ofCounter(String counter) {
        var rows = new HashMap<Map<String, String>, Double>();
        for (var node : later.nodes()) {
            var before = earlier.page(node.id());
            if (node.page() != null && before.isPresent()) {
                var old = before.get().all(counter);
                node.page()
                        .all(counter)
                        .forEach((row, now) -> {
                            double grown = grown(old.getOrDefault(row, 0.0), now);
                            rows.merge(row, grown / seconds(), Double::sum);
                        });
            }
        }
        return rows;
    }

    /// Returns the rate of each series of an offset gauge, which the partition's leader reports. A
    /// series must be present in both scrapes.
    Map<Map<String, String>, Double> ofOffsets(String gauge) {
        var before = earlier.all(gauge);
        var rows = new HashMap<Map<String, String>, Double>();
        later.all(gauge)
                .forEach((row, now) -> {
                    if (before.containsKey(row)) {
                        rows.put(row, Math.max(0, now - before.get(row)) / seconds());
                    }
                });
        return rows;
    }

    /// A counter that decreased was reset by a restart of the node.
    private static double grown(double before, double now) {
        return now < before ? now : now - before;
    }
}
