package io.moldau.broker.metrics;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits the number of series in a scrape and reports how many were dropped. Not thread-safe.
final class LeftOut {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeftOut.class);

    private final Map<String, Integer> counts = new TreeMap<>();

    /// Returns the first `max` rows. They are the same in every scrape unless rows are added or
    /// removed.
    <T> Rows<T> bounded(String what, Rows<T> rows, int max) {
        int over = Math.max(0, rows.size() - max);
        recordDropped(what, max, over);
        return rows.upTo(max);
    }

    /// Records the number of dropped series. Called directly for limits that are enforced
    /// elsewhere.
    void recordDropped(String what, int shown, int over) {
        int before = counts.getOrDefault(what, 0);
        counts.put(what, over);
        if (over > 0 && before == 0) {
            LOGGER.atWarn()
                    .addKeyValue("what", what)
                    .addKeyValue("shown", shown)
                    .addKeyValue("leftOut", over)
                    .log("dropping metric series: the limit is exceeded");
        }
    }

    void tell(Families into) {
        into.gauges(
                "moldau_metrics_left_out",
                "Series dropped from /metrics because a limit is exceeded",
                Rows.of(counts.entrySet(), count -> List.of("what", count.getKey())),
                Map.Entry::getValue);
    }
}
