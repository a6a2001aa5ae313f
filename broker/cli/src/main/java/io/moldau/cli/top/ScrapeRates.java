package io.moldau.cli.top;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/// Computes per-second rates between two scrapes.
record ScrapeRates(ClusterScrape earlier, ClusterScrape later) {
    private double seconds() {
        double nanos = Math.max(1, later.atNanos() - earlier.atNanos());
        return nanos / TimeUnit.SECONDS.toNanos(1);
    }

    /// @param counter extracts the counter from a node's metrics
    /// @return NaN unless the node responded to both scrapes
    double ofNode(int nodeId, ToDoubleFunction<ScrapedMetrics> counter) {
        var now = later.metricsOf(nodeId);
        var before = earlier.metricsOf(nodeId);
        if (now.isEmpty() || before.isEmpty()) {
            return Double.NaN;
        }
        double old = counter.applyAsDouble(before.get());
        return increase(old, counter.applyAsDouble(now.get())) / seconds();
    }

    /// Returns the rate of each series of a counter, summed over all nodes.
    Map<Map<String, String>, Double> ofCounter(String counter) {
        var rates = new HashMap<Map<String, String>, Double>();
        for (var node : later.nodes()) {
            var before = earlier.metricsOf(node.id());
            if (node.metrics() != null && before.isPresent()) {
                var old = before.get().series(counter);
                node.metrics()
                        .series(counter)
                        .forEach((labels, now) -> {
                            double delta = increase(old.getOrDefault(labels, 0.0), now);
                            rates.merge(labels, delta / seconds(), Double::sum);
                        });
            }
        }
        return rates;
    }

    /// Returns the rate of each series of an offset gauge, which the partition's leader reports. A
    /// series must be present in both scrapes.
    Map<Map<String, String>, Double> ofOffsets(String gauge) {
        var before = earlier.series(gauge);
        var rates = new HashMap<Map<String, String>, Double>();
        later.series(gauge)
                .forEach((labels, now) -> {
                    if (before.containsKey(labels)) {
                        rates.put(labels, Math.max(0, now - before.get(labels)) / seconds());
                    }
                });
        return rates;
    }

    /// A counter that decreased was reset by a restart of the node.
    private static double increase(double before, double now) {
        return now < before ? now : now - before;
    }
}
