package io.moldau.broker.telemetry;

import java.nio.ByteBuffer;

/// The content of a PushTelemetry request.
///
/// @param wishId the id of the client's [Wish]
/// @param isLast whether the client is shutting down
/// @param compression Kafka's id of the compression type
/// @param metrics OpenTelemetry's `MetricsData`, compressed
public record Push(int wishId, boolean isLast, byte compression, ByteBuffer metrics) {}
