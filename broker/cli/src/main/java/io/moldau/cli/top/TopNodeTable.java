package io.moldau.cli.top;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Builds the table of nodes, including those that do not respond.
final class TopNodeTable {
    private static final List<TopColumn> COLUMNS =
            List.of(
                    new TopColumn("node", "NODE", ColumnUnit.COUNT),
                    new TopColumn("address", "ADDRESS", ColumnUnit.TEXT),
                    new TopColumn("status", "STATUS", ColumnUnit.TEXT),
                    new TopColumn("requestsPerSecond", "REQUESTS", ColumnUnit.PER_SECOND),
                    new TopColumn("receivedBytesPerSecond", "IN", ColumnUnit.BYTES_PER_SECOND),
                    new TopColumn("sentBytesPerSecond", "OUT", ColumnUnit.BYTES_PER_SECOND),
                    new TopColumn("cpuPercent", "CPU", ColumnUnit.PERCENT),
                    new TopColumn("connections", "CONNECTIONS", ColumnUnit.COUNT),
                    new TopColumn("leaders", "LEADS", ColumnUnit.COUNT),
                    new TopColumn("partitions", "REPLICAS", ColumnUnit.COUNT),
                    new TopColumn("diskFreeBytes", "DISK FREE", ColumnUnit.BYTES));
    private static final double PERCENT = 100;

    private final ScrapeRates rates;

    private TopNodeTable(ScrapeRates rates) {
        this.rates = rates;
    }

    static TopTable of(ScrapeRates rates) {
        var rows = rates.later().nodes().stream().map(new TopNodeTable(rates)::row).toList();
        return new TopTable("Nodes", COLUMNS, 0, rows);
    }

    private List<@Nullable Object> row(NodeScrape node) {
        var metrics = node.metrics();
        if (metrics == null) {
            return Arrays.asList(
                    node.id(),
                    node.address(),
                    node.alive() ? "no-metrics" : "fenced",
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null);
        }
        return Arrays.asList(
                node.id(),
                node.address(),
                status(metrics),
                perSecond(node, p -> p.sum(TopMetricNames.REQUESTS)),
                perSecond(node, p -> p.value(TopMetricNames.BYTES_IN)),
                perSecond(node, p -> p.value(TopMetricNames.BYTES_OUT)),
                perSecond(node, p -> PERCENT * p.value(TopMetricNames.CPU_SECONDS)),
                round(metrics.sum(TopMetricNames.CONNECTIONS)),
                round(metrics.sum(TopMetricNames.LEADERS)),
                round(metrics.sum(TopMetricNames.PARTITIONS)),
                diskFree(metrics));
    }

    /// Adds `state` to a row of the JSON output: the `status` as earlier releases printed it.
    static void addLegacyState(Map<String, @Nullable Object> row) {
        var status = String.valueOf(row.get("status"));
        row.put(
                "state",
                switch (status) {
                    case "serving" -> "serves";
                    case "no-metrics" -> "silent";
                    case "fenced" -> "away";
                    default -> status;
                });
    }

    private static String status(ScrapedMetrics metrics) {
        return metrics.sum(TopMetricNames.CONTROLLERS) > 0 ? "controller" : "serving";
    }

    private @Nullable Object perSecond(NodeScrape node, ToDoubleFunction<ScrapedMetrics> counter) {
        var value = rates.ofNode(node.id(), counter);
        return value.isPresent() ? round(value.getAsDouble()) : null;
    }

    /// Returns the free space of the disk that has the least.
    private static @Nullable Object diskFree(ScrapedMetrics metrics) {
        OptionalDouble least =
                metrics.series(TopMetricNames.DISK_FREE).values().stream()
                        .mapToDouble(v -> v)
                        .min();
        return least.isPresent() ? round(least.getAsDouble()) : null;
    }

    private static @Nullable Object round(double value) {
        return MetricRounding.toInteger(value);
    }
}
