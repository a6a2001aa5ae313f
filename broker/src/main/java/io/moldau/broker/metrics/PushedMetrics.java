package io.moldau.broker.metrics;

import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.broker.telemetry.Series;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Exports the metrics that clients push (KIP-714), labelled with the client's id.
final class PushedMetrics {
    private static final String HELP = "Pushed by clients";

    private PushedMetrics() {}

    static void add(ClientTelemetry.Reading pushed, Families into, LeftOut leftOut) {
        leftOut.recordDropped("clientMetrics", pushed.figures().size(), pushed.leftOut());
        var families = new TreeMap<String, List<Map.Entry<Series, Double>>>();
        for (var figure : pushed.figures().entrySet()) {
            var family = families.computeIfAbsent(figure.getKey().name(), _ -> new ArrayList<>());
            // A family has one type. Clients that disagree on it would make the whole scrape
            // invalid.
            if (family.isEmpty() || family.getFirst().getKey().grows() == figure.getKey().grows()) {
                family.add(figure);
            }
        }
        families.forEach((name, family) -> {
            var rows = Rows.of(family, figure -> figure.getKey().labels());
            if (family.getFirst().getKey().grows()) {
                into.counters(name, HELP, rows, Map.Entry::getValue);
            } else {
                into.gauges(name, HELP, rows, Map.Entry::getValue);
            }
        });
    }
}
