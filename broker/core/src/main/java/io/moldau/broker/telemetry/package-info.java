/// Client telemetry: the metrics that clients push to any node (KIP-714).
///
/// [ClientMetricsSubscriptions] determines which metrics a client is asked for and at what
/// interval. [ClientTelemetry] enforces the interval and stores the latest values. The package uses
/// the configs in the metadata image and the clock. Its callers are the GetTelemetrySubscriptions
/// and PushTelemetry handlers, and `broker.metrics` and `broker.admin`, which expose the values.
///
/// Source: KIP-714, and the responses of Apache Kafka 4.3.1.
@NullMarked
package io.moldau.broker.telemetry;

import org.jspecify.annotations.NullMarked;
