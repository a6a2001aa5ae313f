package io.moldau.broker.api.cluster;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.broker.telemetry.ResolvedSubscription;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/// `GetTelemetrySubscriptions`, API key 71, version 0: returns the metrics that a client should
/// push (KIP-714).
///
/// This API is advertised only while the cluster has a subscription, just as Kafka advertises it
/// only with a telemetry plug-in. Otherwise clients neither send the request nor log anything about
/// it.
public record GetTelemetrySubscriptionsHandler(ClientTelemetry telemetry)
        implements RequestHandler<
                GetTelemetrySubscriptionsRequestData, GetTelemetrySubscriptionsResponseData> {
    /// In order of preference; clients use the first that they support.
    private static final List<Byte> COMPRESSIONS =
            Stream.of(
                            CompressionType.ZSTD,
                            CompressionType.LZ4,
                            CompressionType.GZIP,
                            CompressionType.SNAPPY)
                    .map(type -> type.id)
                    .toList();

    @Override
    public boolean isAdvertised() {
        return telemetry.hasSubscriptions();
    }

    @Override
    public CompletableFuture<GetTelemetrySubscriptionsResponseData> handle(
            RequestContext context, GetTelemetrySubscriptionsRequestData request) {
        var instance =
                request.clientInstanceId().equals(Uuid.ZERO_UUID)
                        ? Uuid.randomUuid()
                        : request.clientInstanceId();
        return CompletableFuture.completedFuture(
                telemetry
                        .getSubscription(context.telemetrySender(instance))
                        .map(subscription -> response(instance, subscription))
                        .orElseGet(() ->
                                errorResponse(request, Errors.THROTTLING_QUOTA_EXCEEDED, "")));
    }

    private GetTelemetrySubscriptionsResponseData response(
            Uuid instance, ResolvedSubscription subscription) {
        return new GetTelemetrySubscriptionsResponseData()
                .setClientInstanceId(instance)
                .setSubscriptionId(subscription.id())
                .setAcceptedCompressionTypes(COMPRESSIONS)
                .setPushIntervalMs(subscription.intervalMs())
                .setTelemetryMaxBytes(telemetry.bytesMax())
                .setDeltaTemporality(true)
                .setRequestedMetrics(subscription.metrics());
    }

    @Override
    public GetTelemetrySubscriptionsResponseData errorResponse(
            GetTelemetrySubscriptionsRequestData request, Errors error, String message) {
        return new GetTelemetrySubscriptionsResponseData().setErrorCode(error.code());
    }
}
