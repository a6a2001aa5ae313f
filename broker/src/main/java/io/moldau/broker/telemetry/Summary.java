package io.moldau.broker.telemetry;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Formats a one-line summary of a client's metrics: its latencies, its queue time and its poll
/// idle ratio. It uses the standard client metric names of KIP-714.
final class Summary {
    private static final String PRODUCER = "org_apache_kafka_producer_";
    private static final String CONSUMER = "org_apache_kafka_consumer_";

    private Summary() {}

    static String of(Map<Series, Double> figures) {
        var words = new ArrayList<String>();
        add(words, "request latency %.1f ms", figures, PRODUCER + "node_request_latency_avg");
        add(words, "queue %.1f ms", figures, PRODUCER + "record_queue_time_avg");
        add(words, "commit latency %.1f ms", figures, CONSUMER + "coordinator_commit_latency_avg");
        add(words, "idle %.2f", figures, CONSUMER + "poll_idle_ratio_avg");
        return String.join(", ", words);
    }

    /// Uses the maximum if the metric has several series, such as one per node.
    private static void add(
            List<String> words, String text, Map<Series, Double> figures, String name) {
        figures.entrySet().stream()
                .filter(figure -> figure.getKey().name().equals(name))
                .mapToDouble(Map.Entry::getValue)
                .filter(Double::isFinite)
                .max()
                .ifPresent(value -> words.add(String.format(Locale.ROOT, text, value)));
    }
}
