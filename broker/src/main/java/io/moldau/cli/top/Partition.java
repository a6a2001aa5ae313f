package io.moldau.cli.top;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The metrics of one partition, as reported by its leader.
record Partition(
        String topic,
        int index,
        int leader,
        int replicas,
        int inSync,
        @Nullable Double recordsPerSecond,
        double sizeBytes) {
    static List<Partition> all(Growth growth) {
        var grown = growth.ofOffsets(Metrics.HIGH_WATERMARK);
        var partitions = new ArrayList<Partition>();
        for (var page : growth.later().pages()) {
            var replicas = page.all(Metrics.REPLICAS);
            var inSync = page.all(Metrics.IN_SYNC);
            var sizes = page.all(Metrics.LOG_SIZE);
            page.all(Metrics.LEADER)
                    .forEach((labels, leader) ->
                            partitions.add(
                                    new Partition(
                                            labels.get("topic"),
                                            Integer.parseInt(labels.get("partition")),
                                            leader.intValue(),
                                            count(replicas, labels),
                                            count(inSync, labels),
                                            grown.get(labels),
                                            sizes.getOrDefault(labels, 0.0))));
        }
        return partitions;
    }

    private static int count(Map<Map<String, String>, Double> rows, Map<String, String> labels) {
        return rows.getOrDefault(labels, 0.0).intValue();
    }

    String name() {
        return topic + "-" + index;
    }
}
