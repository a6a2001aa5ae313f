package io.moldau.cli.top;

import static io.moldau.cli.top.ColumnUnit.BYTES;
import static io.moldau.cli.top.ColumnUnit.COUNT;
import static io.moldau.cli.top.ColumnUnit.PER_SECOND;
import static io.moldau.cli.top.ColumnUnit.TEXT;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The metrics of one partition, as reported by its leader.
record TopPartition(
        String topic,
        int index,
        int leader,
        int replicas,
        int inSync,
        @Nullable Double recordsPerSecond,
        double sizeBytes) {
    static List<TopPartition> all(ScrapeRates rates) {
        var recordRates = rates.ofOffsets(TopMetricNames.HIGH_WATERMARK);
        var partitions = new ArrayList<TopPartition>();
        for (var metrics : rates.later().allMetrics()) {
            var replicas = metrics.series(TopMetricNames.REPLICAS);
            var inSync = metrics.series(TopMetricNames.IN_SYNC);
            var sizes = metrics.series(TopMetricNames.LOG_SIZE);
            metrics.series(TopMetricNames.LEADER)
                    .forEach((labels, leader) ->
                            partitions.add(
                                    new TopPartition(
                                            labels.get("topic"),
                                            Integer.parseInt(labels.get("partition")),
                                            leader.intValue(),
                                            count(replicas, labels),
                                            count(inSync, labels),
                                            recordRates.get(labels),
                                            sizes.getOrDefault(labels, 0.0))));
        }
        return partitions;
    }

    static TopTable table(String title, List<TopPartition> partitions) {
        return new TopTable.Builder<TopPartition>()
                .column("partition", "PARTITION", TEXT, TopPartition::name)
                .column("leader", "LEADER", COUNT, TopPartition::leader)
                .column("inSync", "IN SYNC", COUNT, TopPartition::inSync)
                .column("replicas", "REPLICAS", COUNT, TopPartition::replicas)
                .tenths("recordsPerSecond", "RECORDS", PER_SECOND, TopPartition::recordsPerSecond)
                .sortsByDefault()
                .integer("sizeBytes", "SIZE", BYTES, TopPartition::sizeBytes)
                .build(title, partitions);
    }

    private static int count(Map<Map<String, String>, Double> series, Map<String, String> labels) {
        return series.getOrDefault(labels, 0.0).intValue();
    }

    String name() {
        return topic + "-" + index;
    }
}
