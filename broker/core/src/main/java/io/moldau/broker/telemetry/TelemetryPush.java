package io.moldau.broker.telemetry;

import java.nio.ByteBuffer;

/// The content of a PushTelemetry request.
///
/// @param subscriptionId the id of the client's [ResolvedSubscription]
/// @param isTerminating whether the client is shutting down
/// @param compression Kafka's id of the compression type
/// @param metrics OpenTelemetry's `MetricsData`, compressed
public record TelemetryPush(
        int subscriptionId, boolean isTerminating, byte compression, ByteBuffer metrics) {}
