package io.moldau.cli.top;

import static io.moldau.cli.top.ColumnUnit.BYTES;
import static io.moldau.cli.top.ColumnUnit.BYTES_PER_SECOND;
import static io.moldau.cli.top.ColumnUnit.COUNT;
import static io.moldau.cli.top.ColumnUnit.PER_SECOND;
import static io.moldau.cli.top.ColumnUnit.TEXT;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Builds the table of topics.
final class TopTopicTable {
    private TopTopicTable() {}

    static TopTable of(ScrapeRates rates, List<TopPartition> partitions) {
        var records = rate(rates, TopMetricNames.RECORDS_IN);
        var bytesIn = rate(rates, TopMetricNames.BYTES_IN);
        var bytesOut = rate(rates, TopMetricNames.BYTES_OUT);
        var counts = byTopic(rates.later().series(TopMetricNames.TOPIC_PARTITIONS));
        rates.later()
                .partitionCounts()
                .forEach((topic, count) -> counts.put(topic, (double) count));
        var led =
                new HashMap<>(
                        partitions.stream().collect(Collectors.groupingBy(TopPartition::topic)));
        led.forEach((topic, withLeader) -> counts.putIfAbsent(topic, (double) withLeader.size()));
        counts.keySet().forEach(topic -> led.putIfAbsent(topic, List.of()));
        boolean lacksANode = rates.later().lacksALiveNode();
        Predicate<String> isPartial =
                topic -> lacksANode && led.get(topic).size() < counts.get(topic);
        return new TopTable.Builder<String>()
                .column("topic", "TOPIC", TEXT, topic -> topic)
                .tenths("recordsPerSecond", "RECORDS", PER_SECOND, unless(isPartial, records))
                .integer(
                        "receivedBytesPerSecond",
                        "IN",
                        BYTES_PER_SECOND,
                        unless(isPartial, bytesIn))
                .sortsByDefault()
                .integer("sentBytesPerSecond", "OUT", BYTES_PER_SECOND, unless(isPartial, bytesOut))
                .integer(
                        "sizeBytes",
                        "SIZE",
                        BYTES,
                        unless(isPartial, topic -> sizeBytes(led.get(topic))))
                .integer("partitions", "PARTITIONS", COUNT, counts::get)
                .column(
                        "outOfSync",
                        "OUT OF SYNC",
                        COUNT,
                        unless(isPartial, topic -> outOfSync(led.get(topic))))
                .build("Topics", new TreeSet<>(counts.keySet()));
    }

    /// A sum that lacks some partitions is unknown.
    private static <T> Function<String, @Nullable T> unless(
            Predicate<String> isPartial, Function<String, T> sum) {
        return topic -> isPartial.test(topic) ? null : sum.apply(topic);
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

    private static Function<String, Double> rate(ScrapeRates rates, String counter) {
        var topics = byTopic(rates.ofCounter(counter));
        return topic -> topics.getOrDefault(topic, 0.0);
    }

    private static double sizeBytes(List<TopPartition> partitions) {
        return partitions.stream().mapToDouble(TopPartition::sizeBytes).sum();
    }

    private static long outOfSync(List<TopPartition> partitions) {
        return partitions.stream().filter(p -> p.inSync() < p.replicas()).count();
    }
}
