package io.moldau.broker.telemetry;

/// One value of a series, as pushed by a client.
///
/// @param isDelta whether the value is a delta since the previous push
record MetricSample(MetricSeries series, double value, boolean isDelta) {}
