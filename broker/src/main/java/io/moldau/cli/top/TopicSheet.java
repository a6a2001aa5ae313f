package io.moldau.cli.top;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Builds the table of topics.
final class TopicSheet {
    private static final List<Column> COLUMNS =
            List.of(
                    new Column("topic", "TOPIC", Unit.TEXT),
                    new Column("recordsPerSecond", "RECORDS", Unit.PER_SECOND),
                    new Column("receivedBytesPerSecond", "IN", Unit.BYTES_PER_SECOND),
                    new Column("sentBytesPerSecond", "OUT", Unit.BYTES_PER_SECOND),
                    new Column("sizeBytes", "SIZE", Unit.BYTES),
                    new Column("partitions", "PARTITIONS", Unit.COUNT),
                    new Column("outOfSync", "OUT OF SYNC", Unit.COUNT));
    private static final int BYTES_IN = 2;

    private final Map<String, Double> records;
    private final Map<String, Double> bytesIn;
    private final Map<String, Double> bytesOut;
    private final Map<String, Double> counts;
    private final Map<String, List<Partition>> partitions;

    private TopicSheet(Growth growth, List<Partition> partitions) {
        records = byTopic(growth.ofCounter(Metrics.RECORDS_IN));
        bytesIn = byTopic(growth.ofCounter(Metrics.BYTES_IN));
        bytesOut = byTopic(growth.ofCounter(Metrics.BYTES_OUT));
        counts = byTopic(growth.later().all(Metrics.TOPIC_PARTITIONS));
        this.partitions = partitions.stream().collect(Collectors.groupingBy(Partition::topic));
    }

    static Sheet of(Growth growth, List<Partition> partitions) {
        var sheet = new TopicSheet(growth, partitions);
        var names = new TreeSet<>(sheet.counts.keySet());
        names.addAll(sheet.partitions.keySet());
        return new Sheet("Topics", COLUMNS, BYTES_IN, names.stream().map(sheet::row).toList());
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
        var led = partitions.getOrDefault(topic, List.of());
        double size = led.stream().mapToDouble(Partition::sizeBytes).sum();
        long outOfSync = led.stream().filter(p -> p.inSync() < p.replicas()).count();
        return Arrays.asList(
                topic,
                Figures.tenths(records.getOrDefault(topic, 0.0)),
                Figures.whole(bytesIn.getOrDefault(topic, 0.0)),
                Figures.whole(bytesOut.getOrDefault(topic, 0.0)),
                Figures.whole(size),
                Figures.whole(counts.getOrDefault(topic, (double) led.size())),
                outOfSync);
    }
}
