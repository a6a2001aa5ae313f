package io.moldau.broker.metrics;

import io.moldau.broker.traffic.DurationFigures;
import io.moldau.broker.traffic.RequestTimes.Figures;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.Quantile;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import org.apache.kafka.common.protocol.ApiKeys;

/// Request latency metrics. `kafka.network:type=RequestMetrics` has quantiles over the last one to
/// two minutes, which cannot be aggregated across nodes; `moldau_request_seconds` is a histogram,
/// which can.
///
/// Not thread-safe.
final class RequestMetrics {
    private static final long WINDOW_S = 60;
    private static final double MS_PER_SECOND = 1_000;
    private static final double[] SHARES = {0.5, 0.75, 0.95, 0.98, 0.99, 0.999};

    /// The sample windows, by metric name and API key.
    private final Map<String, Map<ApiKeys, Earlier<DurationFigures>>> earlier = new HashMap<>();

    void add(Map<ApiKeys, Figures> times, long nowNanos, Families into) {
        summary(
                "requestqueuetimems",
                "Milliseconds that requests waited for earlier requests on their connection",
                of(times, Figures::queued),
                nowNanos,
                into);
        summary(
                "localtimems",
                "Milliseconds until the response was ready, including waits for the disk, other nodes and new records",
                of(times, Figures::handled),
                nowNanos,
                into);
        summary(
                "responsequeuetimems",
                "Milliseconds that responses waited for earlier responses and for the socket",
                of(times, Figures::answered),
                nowNanos,
                into);
        var total = of(times, Figures::total);
        summary(
                "totaltimems",
                "Milliseconds from the last byte of a request to the first byte of its response",
                total,
                nowNanos,
                into);
        into.add(histogram(total));
    }

    private static Map<ApiKeys, DurationFigures> of(
            Map<ApiKeys, Figures> times, Function<Figures, DurationFigures> phase) {
        var those = new EnumMap<ApiKeys, DurationFigures>(ApiKeys.class);
        times.forEach((api, figures) -> those.put(api, phase.apply(figures)));
        return those;
    }

    private void summary(
            String name,
            String help,
            Map<ApiKeys, DurationFigures> times,
            long nowNanos,
            Families into) {
        var points = new ArrayList<SummaryDataPointSnapshot>();
        var before = earlier.computeIfAbsent(name, _ -> new EnumMap<>(ApiKeys.class));
        times.forEach((api, now) -> {
            var then =
                    before.computeIfAbsent(
                                    api, _ -> new Earlier<>(now.since(now), nowNanos, WINDOW_S))
                            .than(now, nowNanos);
            var quantiles = quantiles(now.since(then.value()));
            points.add(point(api.name, now, quantiles));
            if (api == ApiKeys.FETCH) { // Kafka also has FetchFollower.
                points.add(point("FetchConsumer", now, quantiles));
            }
        });
        into.add(
                new SummarySnapshot(
                        new MetricMetadata("kafka_network_requestmetrics_" + name, help), points));
    }

    private static SummaryDataPointSnapshot point(
            String request, DurationFigures times, Quantiles quantiles) {
        return new SummaryDataPointSnapshot(
                times.count(),
                times.sumSeconds() * MS_PER_SECOND,
                quantiles,
                labels(request),
                Exemplars.EMPTY,
                0);
    }

    private static Quantiles quantiles(DurationFigures times) {
        return Quantiles.of(
                DoubleStream.of(SHARES)
                        .mapToObj(share ->
                                new Quantile(share, times.quantileSeconds(share) * MS_PER_SECOND))
                        .toList());
    }

    private static HistogramSnapshot histogram(Map<ApiKeys, DurationFigures> times) {
        List<HistogramDataPointSnapshot> points = new ArrayList<>();
        times.forEach((api, total) -> {
            var ends = new double[total.counts().length];
            for (int i = 0; i < ends.length; i++) {
                ends[i] = DurationFigures.endSeconds(i);
            }
            points.add(
                    new HistogramDataPointSnapshot(
                            ClassicHistogramBuckets.of(ends, total.counts()),
                            total.sumSeconds(),
                            labels(api.name),
                            Exemplars.EMPTY,
                            0));
        });
        return new HistogramSnapshot(
                new MetricMetadata(
                        "moldau_request_seconds",
                        "Seconds from the last byte of a request to the first byte of its response"),
                points);
    }

    private static Labels labels(String request) {
        return Labels.of("request", request);
    }
}
