package io.moldau.broker.api.cluster;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.broker.telemetry.TelemetryPush;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `PushTelemetry`, API key 72, version 0: receives client metrics (KIP-714).
///
/// @param workers decompress and parse the metrics
public record PushTelemetryHandler(ClientTelemetry telemetry, Executor workers)
        implements RequestHandler<PushTelemetryRequestData, PushTelemetryResponseData> {
    @Override
    public boolean keepsRequestBuffer() {
        return true;
    }

    @Override
    public boolean isAdvertised() {
        return telemetry.hasSubscriptions();
    }

    @Override
    public CompletableFuture<PushTelemetryResponseData> handle(
            RequestContext context, PushTelemetryRequestData request) {
        var push =
                new TelemetryPush(
                        request.subscriptionId(),
                        request.terminating(),
                        request.compressionType(),
                        request.metrics());
        var sender = context.telemetrySender(request.clientInstanceId());
        return CompletableFuture.supplyAsync(
                () -> errorResponse(request, telemetry.push(sender, push), ""), workers);
    }

    @Override
    public PushTelemetryResponseData errorResponse(
            PushTelemetryRequestData request, Errors error, String message) {
        return new PushTelemetryResponseData().setErrorCode(error.code());
    }
}
