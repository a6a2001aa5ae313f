package io.moldau.cli.top;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
        rates.later()
                .series(TopMetricNames.LAG)
                .forEach((labels, records) ->
                        lags.add(
                                of(
                                        labels,
                                        records,
                                        seconds.get(labels),
                                        consumeRates.get(labels))));
        return lags;
    }

    private static TopPartitionLag of(
            Map<String, String> labels,
            double records,
            @Nullable Double seconds,
            @Nullable Double perSecond) {
        return new TopPartitionLag(
                labels.get("consumergroup"),
                labels.get("topic"),
                Integer.parseInt(labels.get("partition")),
                records,
                seconds == null ? 0 : seconds,
                perSecond);
    }

    String name() {
        return topic + "-" + partition;
    }
}
