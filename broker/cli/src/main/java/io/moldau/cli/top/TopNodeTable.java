package io.moldau.cli.top;

import static io.moldau.cli.top.ColumnUnit.BYTES;
import static io.moldau.cli.top.ColumnUnit.BYTES_PER_SECOND;
import static io.moldau.cli.top.ColumnUnit.COUNT;
import static io.moldau.cli.top.ColumnUnit.NODE_STATUS;
import static io.moldau.cli.top.ColumnUnit.PERCENT;
import static io.moldau.cli.top.ColumnUnit.PER_SECOND;
import static io.moldau.cli.top.ColumnUnit.TEXT;

import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/// Builds the table of nodes, including those that do not respond.
final class TopNodeTable {
    private TopNodeTable() {}

    static TopTable of(ScrapeRates rates) {
        var requests = rate(rates, metrics -> metrics.sum(TopMetricNames.REQUESTS));
        var bytesIn = rate(rates, metrics -> metrics.value(TopMetricNames.BYTES_IN));
        var bytesOut = rate(rates, metrics -> metrics.value(TopMetricNames.BYTES_OUT));
        var cpu = rate(rates, metrics -> 100 * metrics.value(TopMetricNames.CPU_SECONDS));
        return new TopTable.Builder<NodeScrape>()
                .column("node", "NODE", COUNT, NodeScrape::id)
                .column("address", "ADDRESS", TEXT, NodeScrape::address)
                .column("status", "STATUS", NODE_STATUS, TopNodeTable::status)
                .integer("requestsPerSecond", "REQUESTS", PER_SECOND, requests)
                .integer("receivedBytesPerSecond", "IN", BYTES_PER_SECOND, bytesIn)
                .integer("sentBytesPerSecond", "OUT", BYTES_PER_SECOND, bytesOut)
                .integer("cpuPercent", "CPU", PERCENT, cpu)
                .integer("connections", "CONNECTIONS", COUNT, sum(TopMetricNames.CONNECTIONS))
                .integer("leaders", "LEADS", COUNT, sum(TopMetricNames.LEADERS))
                .integer("partitions", "REPLICAS", COUNT, sum(TopMetricNames.PARTITIONS))
                .integer("diskFreeBytes", "DISK FREE", BYTES, TopNodeTable::diskFree)
                .build("Nodes", rates.later().nodes());
    }

    private static String status(NodeScrape node) {
        if (node.metrics() == null) {
            return node.alive() ? "no-metrics" : "fenced";
        }
        return node.metrics().sum(TopMetricNames.CONTROLLERS) > 0 ? "controller" : "serving";
    }

    private static Function<NodeScrape, Double> rate(
            ScrapeRates rates, ToDoubleFunction<ScrapedMetrics> counter) {
        return node -> rates.ofNode(node.id(), counter);
    }

    private static Function<NodeScrape, Double> sum(String metric) {
        return node -> node.metrics() == null ? Double.NaN : node.metrics().sum(metric);
    }

    /// Returns the free space of the disk that has the least.
    private static double diskFree(NodeScrape node) {
        if (node.metrics() == null) {
            return Double.NaN;
        }
        var disks = node.metrics().series(TopMetricNames.DISK_FREE).values();
        return disks.stream().reduce(Math::min).orElse(Double.NaN);
    }
}
