package io.moldau.cli.top;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Builds the table of request types, with their rate and latency between two scrapes.
final class TopRequestTable {
    private static final List<TopColumn> COLUMNS =
            List.of(
                    new TopColumn("request", "REQUEST", ColumnUnit.TEXT),
                    new TopColumn("perSecond", "RATE", ColumnUnit.PER_SECOND),
                    new TopColumn("medianMs", "P50", ColumnUnit.MILLISECONDS),
                    new TopColumn("p99Ms", "P99", ColumnUnit.MILLISECONDS),
                    new TopColumn("p999Ms", "P99.9", ColumnUnit.MILLISECONDS));
    private static final double MS_PER_SECOND = 1_000;

    private TopRequestTable() {}

    static TopTable of(ScrapeRates rates) {
        var histograms = new HashMap<String, TreeMap<Double, Double>>();
        rates.ofCounter(TopMetricNames.REQUEST_BUCKETS)
                .forEach((labels, perSecond) ->
                        histograms
                                .computeIfAbsent(labels.get("request"), _ -> new TreeMap<>())
                                .put(upperBound(labels), perSecond));
        var rows = new ArrayList<List<@Nullable Object>>();
        histograms.forEach((request, buckets) -> {
            double total = buckets.lastEntry().getValue();
            if (total > 0) {
                rows.add(
                        Arrays.asList(
                                request,
                                MetricRounding.toTenths(total),
                                quantileMs(buckets, 0.5),
                                quantileMs(buckets, 0.99),
                                quantileMs(buckets, 0.999)));
            }
        });
        return new TopTable("Requests", COLUMNS, 1, rows);
    }

    private static double upperBound(Map<String, String> labels) {
        var end = labels.get("le");
        return end.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(end);
    }

    /// Interpolates linearly within a bucket, like `histogram_quantile` in Prometheus.
    private static @Nullable Object quantileMs(SortedMap<Double, Double> buckets, double quantile) {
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
                return MetricRounding.toTenths(seconds * MS_PER_SECOND);
            }
            start = end;
            cumulative = bucket.getValue();
        }
        return null;
    }
}
