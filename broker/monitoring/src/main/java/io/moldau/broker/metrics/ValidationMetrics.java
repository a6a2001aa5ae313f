package io.moldau.broker.metrics;

import io.moldau.broker.validation.InvalidProducers;
import io.moldau.broker.validation.InvalidProducers.Series;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The metrics of the validation of produced records. The leader of a partition reports them.
@NullMarked
public final class ValidationMetrics extends MetricSource {
    private static final int ROWS_MAX = 10_000;

    private final InvalidProducers producers;

    public ValidationMetrics(InvalidProducers producers) {
        this.producers = producers;
    }

    @Override
    protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
        var counts = producers.counts();
        var sorted =
                counts.keySet().stream()
                        .sorted(
                                Comparator.comparing((Series each) -> each.cause().label())
                                        .thenComparing(ValidationMetrics::state)
                                        .thenComparing(Series::topic))
                        .toList();
        sink.counters(
                "moldau_invalid_records",
                "Produced records that have failed schema validation, and were rejected or stored",
                seriesLimit.limit(
                        "invalid_records",
                        MetricRows.<Series>of(sorted, ValidationMetrics::labels),
                        ROWS_MAX),
                series -> counts.getOrDefault(series, 0L));
    }

    private static List<String> labels(Series series) {
        return List.of(
                "cause", series.cause().label(), "state", state(series), "topic", series.topic());
    }

    private static String state(Series series) {
        return series.isRejected() ? "rejected" : "stored";
    }
}
