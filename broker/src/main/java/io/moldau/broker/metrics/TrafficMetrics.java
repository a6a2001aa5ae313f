package io.moldau.broker.metrics;

import io.moldau.broker.traffic.NodeTraffic;
import io.moldau.broker.traffic.TrafficStats;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/// `kafka.server:type=BrokerTopicMetrics`: one series per topic, and one without a topic label for
/// the total.
final class TrafficMetrics {
    private static final int TOPICS_MAX = 10_000;

    private final MetricSink sink;
    private final MetricRows<Map.Entry<String, TrafficStats>> rows;

    private TrafficMetrics(MetricSink sink, MetricRows<Map.Entry<String, TrafficStats>> rows) {
        this.sink = sink;
        this.rows = rows;
    }

    static void add(NodeTraffic.Snapshot traffic, MetricSink sink, SeriesLimit seriesLimit) {
        var entries = new ArrayList<>(traffic.byTopic().entrySet());
        entries.add(new SimpleImmutableEntry<>("", traffic.all()));
        var rows = MetricRows.of(entries, TrafficMetrics::labels);
        new TrafficMetrics(sink, seriesLimit.limit("topics", rows, TOPICS_MAX + 1)).add();
    }

    private static List<String> labels(Map.Entry<String, ?> entry) {
        return entry.getKey().isEmpty() ? List.of() : List.of("topic", entry.getKey());
    }

    private void add() {
        count("messagesin", "Records received from producers", TrafficStats::recordsIn);
        count("bytesin", "Bytes received from producers", TrafficStats::bytesIn);
        count("bytesout", "Bytes sent to consumers", TrafficStats::bytesOut);
        count(
                "totalproducerequests",
                "Produce requests, counted once per partition",
                TrafficStats::appends);
        count(
                "failedproducerequests",
                "Failed produce requests, excluding those sent to a node that is not the leader",
                TrafficStats::failedAppends);
        count(
                "totalfetchrequests",
                "Fetch requests, counted once per partition",
                TrafficStats::reads);
        count(
                "failedfetchrequests",
                "Failed fetch requests, excluding those sent to a node that is not the leader",
                TrafficStats::failedReads);
    }

    private void count(String name, String help, ToLongFunction<TrafficStats> value) {
        sink.counters(
                "kafka_server_brokertopicmetrics_" + name,
                help,
                rows,
                entry -> value.applyAsLong(entry.getValue()));
    }
}
