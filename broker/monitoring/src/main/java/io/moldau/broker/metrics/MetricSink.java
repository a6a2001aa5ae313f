package io.moldau.broker.metrics;

import io.moldau.broker.traffic.DurationStats;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// Receives the metric families of one scrape or export. They exist only for its duration, because
/// tens of thousands of permanent meters would cost memory and time even when they are not read.
///
/// Families with many series are passed as [MetricRows], at a tenth of the cost of the Prometheus
/// library's snapshots. All others are passed as snapshots.
public abstract class MetricSink {
    MetricSink() {}

    /// Adds a gauge with one series per row. Rows whose value is NaN are omitted.
    public abstract <T> void gauges(
            String name, String help, MetricRows<T> rows, ToDoubleFunction<T> value);

    /// Adds a counter with one series per row.
    ///
    /// @param name without the `_total` suffix
    public abstract <T> void counters(
            String name, String help, MetricRows<T> rows, ToDoubleFunction<T> value);

    abstract void add(MetricSnapshot family);

    public void gauge(String name, String help, double value) {
        add(
                new GaugeSnapshot(
                        new MetricMetadata(name, help),
                        List.of(new GaugeDataPointSnapshot(value, Labels.EMPTY, null))));
    }

    public void gauge(String name, String help, long value) {
        gauge(name, help, (double) value);
    }

    /// @param name without the `_total` suffix
    public void counter(String name, String help, double value) {
        add(
                new CounterSnapshot(
                        new MetricMetadata(name, help),
                        List.of(new CounterDataPointSnapshot(value, Labels.EMPTY, null, 0))));
    }

    /// @param name without the `_total` suffix
    public void counter(String name, String help, long value) {
        counter(name, help, (double) value);
    }

    /// Adds a histogram in seconds, with one series for each value of a label.
    public void histograms(
            String name, String help, String label, Map<String, DurationStats> times) {
        var points =
                times.entrySet().stream()
                        .map(each ->
                                HistogramPoints.of(
                                        each.getValue(), Labels.of(label, each.getKey())));
        add(new HistogramSnapshot(new MetricMetadata(name, help), points.toList()));
    }

    /// @param name without the `_info` suffix
    void info(String name, String help, InfoDataPointSnapshot... points) {
        add(new InfoSnapshot(new MetricMetadata(name, help), List.of(points)));
    }
}
