package io.moldau.cli.top;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The lag and the consumption rate of a group in one partition.
record Lag(
        String group,
        String topic,
        int partition,
        double records,
        double seconds,
        @Nullable Double perSecond) {
    static List<Lag> all(Growth growth) {
        var read = growth.ofOffsets(Metrics.COMMITTED);
        var seconds = growth.later().all(Metrics.LAG_SECONDS);
        var lags = new ArrayList<Lag>();
        growth.later()
                .all(Metrics.LAG)
                .forEach((labels, records) ->
                        lags.add(of(labels, records, seconds.get(labels), read.get(labels))));
        return lags;
    }

    private static Lag of(
            Map<String, String> labels,
            double records,
            @Nullable Double seconds,
            @Nullable Double perSecond) {
        return new Lag(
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
