package io.moldau.cli.top;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The lag and the consumption rate of a group in one partition.
record TopPartitionLag(
        String group,
        String topic,
        int partition,
        double records,
        double seconds,
        @Nullable Double perSecond) {
    static List<TopPartitionLag> all(ScrapeRates rates) {
        var consumeRates = rates.ofOffsets(TopMetricNames.COMMITTED);
        var seconds = rates.later().series(TopMetricNames.LAG_SECONDS);
        var lags = new ArrayList<TopPartitionLag>();
        for (var lag : rates.later().series(TopMetricNames.LAG).entrySet()) {
            var labels = lag.getKey();
            lags.add(
                    new TopPartitionLag(
                            labels.get("consumergroup"),
                            labels.get("topic"),
                            Integer.parseInt(labels.get("partition")),
                            lag.getValue(),
                            seconds.getOrDefault(labels, 0.0),
                            consumeRates.get(labels)));
        }
        return lags;
    }

    String name() {
        return topic + "-" + partition;
    }
}
