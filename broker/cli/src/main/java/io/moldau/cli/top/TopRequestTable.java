package io.moldau.cli.top;

import static io.moldau.cli.top.ColumnUnit.MILLISECONDS;
import static io.moldau.cli.top.ColumnUnit.PER_SECOND;
import static io.moldau.cli.top.ColumnUnit.TEXT;

import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Builds the table of request types, with their rate and latency between two scrapes.
final class TopRequestTable {
    private static final double MS_PER_SECOND = 1_000;

    private TopRequestTable() {}

    static TopTable of(ScrapeRates rates) {
        var histograms = new HashMap<String, TreeMap<Double, Double>>();
        rates.ofCounter(TopMetricNames.REQUEST_BUCKETS)
                .forEach((labels, perSecond) ->
                        histograms
                                .computeIfAbsent(labels.get("request"), _ -> new TreeMap<>())
                                .put(ScrapedMetrics.number(labels.get("le")), perSecond));
        histograms.values().removeIf(buckets -> !(buckets.lastEntry().getValue() > 0));
        return new TopTable.Builder<Map.Entry<String, TreeMap<Double, Double>>>()
                .column("request", "REQUEST", TEXT, Map.Entry::getKey)
                .tenths("perSecond", "RATE", PER_SECOND, h -> h.getValue().lastEntry().getValue())
                .sortsByDefault()
                .tenths("medianMs", "P50", MILLISECONDS, h -> quantileMs(h.getValue(), 0.5))
                .tenths("p99Ms", "P99", MILLISECONDS, h -> quantileMs(h.getValue(), 0.99))
                .tenths("p999Ms", "P99.9", MILLISECONDS, h -> quantileMs(h.getValue(), 0.999))
                .build("Requests", histograms.entrySet());
    }

    /// Interpolates linearly within a bucket, like `histogram_quantile` in Prometheus.
    private static @Nullable Double quantileMs(SortedMap<Double, Double> buckets, double quantile) {
        double rank = buckets.get(buckets.lastKey()) * quantile;
        double start = 0;
        double cumulative = 0;
        for (var bucket : buckets.entrySet()) {
            double end = bucket.getKey();
            double count = bucket.getValue() - cumulative;
            if (bucket.getValue() >= rank && count > 0) {
                double seconds =
                        Double.isInfinite(end)
                                ? start
                                : start + (end - start) * (rank - cumulative) / count;
                return seconds * MS_PER_SECOND;
            }
            start = end;
            cumulative = bucket.getValue();
        }
        return null;
    }
}
