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
final class RequestSheet {
    private static final List<Column> COLUMNS =
            List.of(
                    new Column("request", "REQUEST", Unit.TEXT),
                    new Column("perSecond", "RATE", Unit.PER_SECOND),
                    new Column("medianMs", "P50", Unit.MILLISECONDS),
                    new Column("p99Ms", "P99", Unit.MILLISECONDS),
                    new Column("p999Ms", "P99.9", Unit.MILLISECONDS));
    private static final double MS_PER_SECOND = 1_000;

    private RequestSheet() {}

    static Sheet of(Growth growth) {
        var steps = new HashMap<String, TreeMap<Double, Double>>();
        growth.ofCounter(Metrics.REQUEST_STEPS)
                .forEach((labels, perSecond) ->
                        steps.computeIfAbsent(labels.get("request"), _ -> new TreeMap<>())
                                .put(end(labels), perSecond));
        var rows = new ArrayList<List<@Nullable Object>>();
        steps.forEach((request, upTo) -> {
            double all = upTo.lastEntry().getValue();
            if (all > 0) {
                rows.add(
                        Arrays.asList(
                                request,
                                Figures.tenths(all),
                                quantileMs(upTo, 0.5),
                                quantileMs(upTo, 0.99),
                                quantileMs(upTo, 0.999)));
            }
        });
        return new Sheet("Requests", COLUMNS, 1, rows);
    }

    private static double end(Map<String, String> labels) {
        var end = labels.get("le");
        return end.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(end);
    }

    /// Interpolates linearly within a bucket, like `histogram_quantile` in Prometheus.
    private static @Nullable Object quantileMs(SortedMap<Double, Double> upTo, double share) {
        double wanted = upTo.get(upTo.lastKey()) * share;
        double start = 0;
        double passed = 0;
        for (var step : upTo.entrySet()) {
            double end = step.getKey();
            double count = step.getValue() - passed;
            if (step.getValue() >= wanted && count > 0) {
                double seconds =
                        Double.isInfinite(end)
                                ? start
                                : start + (end - start) * (wanted - passed) / count;
                return Figures.tenths(seconds * MS_PER_SECOND);
            }
            start = end;
            passed = step.getValue();
        }
        return null;
    }
}
