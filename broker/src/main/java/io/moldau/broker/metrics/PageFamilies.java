package io.moldau.broker.metrics;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// Writes rows directly to the scrape response. Snapshots are collected, and the Prometheus library
/// appends them afterwards.
final class PageFamilies extends Families {
    private final PageBuffer page;
    private final boolean openMetrics;
    private final List<MetricSnapshot> others = new ArrayList<>();

    /// @param openMetrics whether the format is OpenMetrics, whose counter headers omit `_total`
    PageFamilies(PageBuffer page, boolean openMetrics) {
        this.page = page;
        this.openMetrics = openMetrics;
    }

    @Override
    <T> void gauges(String name, String help, Rows<T> rows, ToDoubleFunction<T> value) {
        announce(name, help, "gauge");
        rows.writeTo(page, name, value);
    }

    @Override
    <T> void counters(String name, String help, Rows<T> rows, ToDoubleFunction<T> value) {
        announce(openMetrics ? name : name + "_total", help, "counter");
        rows.writeTo(page, name + "_total", value);
    }

    private void announce(String name, String help, String type) {
        page.add("# HELP %s %s\n# TYPE %s %s\n".formatted(name, help, name, type));
    }

    @Override
    void add(MetricSnapshot family) {
        others.add(family);
    }

    /// Returns the snapshots, which have not been written yet.
    List<MetricSnapshot> others() {
        return others;
    }
}
