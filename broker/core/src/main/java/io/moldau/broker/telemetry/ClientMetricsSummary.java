package io.moldau.broker.telemetry;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Formats a one-line summary of a client's metrics: its latencies, its queue time and its poll
/// idle ratio. It uses the standard client metric names of KIP-714.
final class ClientMetricsSummary {
    private static final String PRODUCER = "org_apache_kafka_producer_";
    private static final String CONSUMER = "org_apache_kafka_consumer_";

    private ClientMetricsSummary() {}

    static String of(Map<MetricSeries, Double> metrics) {
        var parts = new ArrayList<String>();
        add(parts, "request latency %.1f ms", metrics, PRODUCER + "node_request_latency_avg");
        add(parts, "queue %.1f ms", metrics, PRODUCER + "record_queue_time_avg");
        add(parts, "commit latency %.1f ms", metrics, CONSUMER + "coordinator_commit_latency_avg");
        add(parts, "idle %.2f", metrics, CONSUMER + "poll_idle_ratio_avg");
        return String.join(", ", parts);
    }

    /// Uses the maximum if the metric has several series, such as one per node.
    private static void add(
            List<String> parts, String format, Map<MetricSeries, Double> metrics, String name) {
        metrics.entrySet().stream()
                .filter(entry -> entry.getKey().name().equals(name))
                .mapToDouble(Map.Entry::getValue)
                .filter(Double::isFinite)
                .max()
                .ifPresent(value -> parts.add(String.format(Locale.ROOT, format, value)));
    }
}
