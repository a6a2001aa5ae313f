package io.moldau.broker.metrics;

import io.moldau.broker.traffic.Traffic;
import io.moldau.broker.traffic.TrafficFigures;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/// `kafka.server:type=BrokerTopicMetrics`: one series per topic, and one without a topic label for
/// the total.
final class TrafficMetrics {
    private static final int TOPICS_MAX = 10_000;

    private final Families into;
    private final Rows<Map.Entry<String, TrafficFigures>> rows;

    private TrafficMetrics(Families into, Rows<Map.Entry<String, TrafficFigures>> rows) {
        this.into = into;
        this.rows = rows;
    }

    static void add(Traffic.Reading traffic, Families into, LeftOut leftOut) {
        var entries = new ArrayList<>(traffic.byTopic().entrySet());
        entries.add(new SimpleImmutableEntry<>("", traffic.all()));
        var rows = Rows.of(entries, TrafficMetrics::labels);
        new TrafficMetrics(into, leftOut.bounded("topics", rows, TOPICS_MAX + 1)).add();
    }

    private static List<String> labels(Map.Entry<String, ?> entry) {
        return entry.getKey().isEmpty() ? List.of() : List.of("topic", entry.getKey());
    }

    private void add() {
        count("messagesin", "Records received from producers", TrafficFigures::recordsIn);
        count("bytesin", "Bytes received from producers", TrafficFigures::bytesIn);
        count("bytesout", "Bytes sent to consumers", TrafficFigures::bytesOut);
        count(
                "totalproducerequests",
                "Produce requests, counted once per partition",
                TrafficFigures::appends);
        count(
                "failedproducerequests",
                "Failed produce requests, excluding those sent to a node that is not the leader", TrafficFigures::failedAppends);
        count(
                "totalfetchrequests",
                "Fetch requests, counted once per partition",
                TrafficFigures::reads);
        count(
                "failedfetchrequests",
                "Failed fetch requests, excluding those sent to a node that is not the leader", TrafficFigures::failedReads);
    }

    private void count(String name, String help, ToLongFunction<TrafficFigures> value) {
        into.counters(
                "kafka_server_brokertopicmetrics_" + name,
                help,
                rows,
                entry -> value.applyAsLong(entry.getValue()));
    }
}
