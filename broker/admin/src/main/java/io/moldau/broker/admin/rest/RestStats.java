package io.moldau.broker.admin.rest;

import io.moldau.broker.metrics.MetricRows;
import io.moldau.broker.metrics.MetricSink;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.SeriesLimit;
import io.moldau.broker.traffic.DurationHistogram;
import io.moldau.broker.traffic.DurationStats;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.NullMarked;

/// Counts the requests of the port. No metric names a topic or a user. Thread-safe.
@NullMarked
public final class RestStats {
    private final Map<String, DurationHistogram> times = new ConcurrentHashMap<>();
    private final Map<Integer, LongAdder> errors = new ConcurrentHashMap<>();
    private final LongAdder storedRecords = new LongAdder();
    private final LongAdder failedRecords = new LongAdder();

    void onHandled(RestRoute route, long nanos) {
        times.computeIfAbsent(route.label(), _ -> new DurationHistogram()).add(nanos);
    }

    void onResponse(RestResponse response) {
        storedRecords.add(response.storedRecords());
        failedRecords.add(response.failedRecords());
        if (response.failure() != null) {
            errors.computeIfAbsent(response.failure().code(), _ -> new LongAdder()).increment();
        }
    }

    /// Returns the metrics for one reader.
    public MetricSource newMetrics() {
        return new MetricSource() {
            @Override
            protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
                writeTo(sink);
            }
        };
    }

    private void writeTo(MetricSink sink) {
        var snapshots = new TreeMap<String, DurationStats>();
        times.forEach((route, histogram) -> snapshots.put(route, histogram.snapshot()));
        sink.histograms(
                "moldau_http_produce_request_seconds",
                "Seconds from the login of a request to the HTTP produce port until its response; its count is the number of requests",
                "request",
                snapshots);
        sink.counters(
                "moldau_http_produce_errors",
                "Requests to the HTTP produce port that failed in whole or in part, by the error code of the response",
                MetricRows.of(
                        List.copyOf(new TreeMap<>(errors).entrySet()),
                        each -> List.of("code", each.getKey().toString())),
                each -> each.getValue().doubleValue());
        sink.counter(
                "moldau_http_produce_stored_records",
                "Records that were produced over HTTP",
                storedRecords.sum());
        sink.counter(
                "moldau_http_produce_failed_records",
                "Records for which a response of the HTTP produce port has an error of their own",
                failedRecords.sum());
    }
}
