package io.moldau.cli.top;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Builds the table of topics.
final class TopTopicTable {
    private static final List<TopColumn> COLUMNS =
            List.of(
                    new TopColumn("topic", "TOPIC", ColumnUnit.TEXT),
                    new TopColumn("recordsPerSecond", "RECORDS", ColumnUnit.PER_SECOND),
                    new TopColumn("receivedBytesPerSecond", "IN", ColumnUnit.BYTES_PER_SECOND),
                    new TopColumn("sentBytesPerSecond", "OUT", ColumnUnit.BYTES_PER_SECOND),
                    new TopColumn("sizeBytes", "SIZE", ColumnUnit.BYTES),
                    new TopColumn("partitions", "PARTITIONS", ColumnUnit.COUNT),
                    new TopColumn("outOfSync", "OUT OF SYNC", ColumnUnit.COUNT));
    private static final int BYTES_IN_INDEX = 2;

    private final Map<String, Double> records;
    private final Map<String, Double> bytesIn;
    private final Map<String, Double> bytesOut;
    private final Map<String, Double> counts;
    private final Map<String, List<TopPartition>> partitions;

    private TopTopicTable(ScrapeRates rates, List<TopPartition> partitions) {
        records = byTopic(rates.ofCounter(TopMetricNames.RECORDS_IN));
        bytesIn = byTopic(rates.ofCounter(TopMetricNames.BYTES_IN));
        bytesOut = byTopic(rates.ofCounter(TopMetricNames.BYTES_OUT));
        counts = byTopic(rates.later().series(TopMetricNames.TOPIC_PARTITIONS));
        this.partitions = partitions.stream().collect(Collectors.groupingBy(TopPartition::topic));
    }

    static TopTable of(ScrapeRates rates, List<TopPartition> partitions) {
        var table = new TopTopicTable(rates, partitions);
        var names = new TreeSet<>(table.counts.keySet());
        names.addAll(table.partitions.keySet());
        return new TopTable(
                "Topics", COLUMNS, BYTES_IN_INDEX, names.stream().map(table::row).toList());
    }

    private static Map<String, Double> byTopic(Map<Map<String, String>, Double> rows) {
        var topics = new HashMap<String, Double>();
        rows.forEach((labels, value) -> {
            if (labels.containsKey("topic")) {
                topics.put(labels.get("topic"), value);
            }
        });
        return topics;
    }

    private List<@Nullable Object> row(String topic) {
        var withLeader = partitions.getOrDefault(topic, List.of());
        double size = withLeader.stream().mapToDouble(TopPartition::sizeBytes).sum();
        long outOfSync = withLeader.stream().filter(p -> p.inSync() < p.replicas()).count();
        return Arrays.asList(
                topic,
                MetricRounding.toTenths(records.getOrDefault(topic, 0.0)),
                MetricRounding.toInteger(bytesIn.getOrDefault(topic, 0.0)),
                MetricRounding.toInteger(bytesOut.getOrDefault(topic, 0.0)),
                MetricRounding.toInteger(size),
                MetricRounding.toInteger(counts.getOrDefault(topic, (double) withLeader.size())),
                outOfSync);
    }
}
