package io.moldau.broker.metrics;

import io.moldau.broker.traffic.DurationStats;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.broker.traffic.RequestTimes.ApiStats;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.Quantile;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import org.apache.kafka.common.protocol.ApiKeys;

/// Request latency metrics. `kafka.network:type=RequestMetrics` has quantiles over the last one to
/// two minutes, which cannot be aggregated across nodes; `moldau_request_seconds` is a histogram,
/// which can.
///
/// Not thread-safe.
public final class RequestMetrics extends MetricSource {
    private static final long WINDOW_S = 60;
    private static final double MS_PER_SECOND = 1_000;
    private static final double[] QUANTILES = {0.5, 0.75, 0.95, 0.98, 0.99, 0.999};

    /// The sample windows, by metric name and API key.
    private final Map<String, Map<ApiKeys, SampleWindow<DurationStats>>> windows = new HashMap<>();

    private final RequestTimes requestTimes;

    public RequestMetrics(RequestTimes requestTimes) {
        this.requestTimes = requestTimes;
    }

    @Override
    protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
        var times = requestTimes.snapshot();
        summary(
                "requestqueuetimems",
                "Milliseconds that requests waited for earlier requests on their connection",
                select(times, ApiStats::queued),
                nowNanos,
                sink);
        summary(
                "localtimems",
                "Milliseconds of local processing, without the waits for other nodes and new records",
                select(times, ApiStats::handled),
                nowNanos,
                sink);
        summary(
                "responsequeuetimems",
                "Milliseconds that responses waited for earlier responses and for the socket",
                select(times, ApiStats::responded),
                nowNanos,
                sink);
        var total = select(times, ApiStats::total);
        summary(
                "totaltimems",
                "Milliseconds from the last byte of a request to the first byte of its response",
                total,
                nowNanos,
                sink);
        var byName = new LinkedHashMap<String, DurationStats>();
        total.forEach((api, stats) -> byName.put(api.name, stats));
        sink.histograms(
                "moldau_request_seconds",
                "Seconds from the last byte of a request to the first byte of its response",
                "request",
                byName);
    }

    private static Map<ApiKeys, DurationStats> select(
            Map<ApiKeys, ApiStats> times, Function<ApiStats, DurationStats> phase) {
        var selected = new EnumMap<ApiKeys, DurationStats>(ApiKeys.class);
        times.forEach((api, stats) -> selected.put(api, phase.apply(stats)));
        return selected;
    }

    private void summary(
            String name,
            String help,
            Map<ApiKeys, DurationStats> times,
            long nowNanos,
            MetricSink sink) {
        var points = new ArrayList<SummaryDataPointSnapshot>();
        var windowsByApi = windows.computeIfAbsent(name, _ -> new EnumMap<>(ApiKeys.class));
        times.forEach((api, current) -> {
            var window =
                    windowsByApi.computeIfAbsent(
                            api,
                            _ -> new SampleWindow<>(current.since(current), nowNanos, WINDOW_S));
            var earlierSample = window.update(current, nowNanos);
            var quantiles = quantiles(current.since(earlierSample.value()));
            points.add(point(api.name, current, quantiles));
            if (api == ApiKeys.FETCH) { // Kafka also has FetchFollower.
                points.add(point("FetchConsumer", current, quantiles));
            }
        });
        sink.add(
                new SummarySnapshot(
                        new MetricMetadata("kafka_network_requestmetrics_" + name, help), points));
    }

    private static SummaryDataPointSnapshot point(
            String request, DurationStats times, Quantiles quantiles) {
        return new SummaryDataPointSnapshot(
                times.count(),
                times.sumSeconds() * MS_PER_SECOND,
                quantiles,
                labels(request),
                Exemplars.EMPTY,
                0);
    }

    private static Quantiles quantiles(DurationStats times) {
        return Quantiles.of(
                DoubleStream.of(QUANTILES)
                        .mapToObj(quantile ->
                                new Quantile(
                                        quantile, times.quantileSeconds(quantile) * MS_PER_SECOND))
                        .toList());
    }

    private static Labels labels(String request) {
        return Labels.of("request", request);
    }
}
