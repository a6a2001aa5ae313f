package io.moldau.broker.telemetry;

import java.util.List;

/// Identifies one time series of a client, named as an OpenTelemetry collector would name it for
/// Prometheus.
///
/// @param name the metric name, without the `_total` suffix of a counter
/// @param isCounter whether the series is a monotonic counter
/// @param labels alternating label names and values
public record MetricSeries(String name, boolean isCounter, List<String> labels) {}
