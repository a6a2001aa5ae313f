package io.moldau.broker.api;

import com.google.protobuf.MessageLite;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `Envelope`, API key 58, version 0, as the carrier of the requests that Kafka's protocol lacks.
/// It passes each [EnvelopePayload] to the service for its type.
///
/// Kafka's brokers do not serve this API to clients. It is not advertised, because it does not
/// forward Kafka requests, and the principal in the envelope is ignored.
public final class EnvelopeHandler
        implements RequestHandler<EnvelopeRequestData, EnvelopeResponseData> {
    private final Map<Class<?>, Service<?>> services;

    /// Serves the requests of one type. The handler must not block.
    public record Service<Q extends MessageLite>(
            Class<Q> type,
            BiFunction<RequestContext, Q, CompletableFuture<? extends MessageLite>> handler) {
        private CompletableFuture<ByteBuffer> serve(RequestContext context, MessageLite request) {
            return handler.apply(context, type.cast(request))
                    .thenApply(response -> ByteBuffer.wrap(response.toByteArray()));
        }
    }

    public EnvelopeHandler(List<Service<?>> services) {
        this.services = services.stream().collect(Collectors.toMap(Service::type, each -> each));
    }

    @Override
    public boolean isAdvertised() {
        return false;
    }

    @Override
    public boolean keepsRequestBuffer() {
        return true;
    }

    @Override
    public CompletableFuture<EnvelopeResponseData> handle(
            RequestContext context, EnvelopeRequestData envelope) {
        var request = EnvelopePayload.of(envelope).request();
        var service = request == null ? null : services.get(request.getClass());
        if (service == null) {
            return reject(envelope, Errors.INVALID_REQUEST, "");
        }
        return service.serve(context, request)
                .thenApply(new EnvelopeResponseData()::setResponseData);
    }

    @Override
    public EnvelopeResponseData errorResponse(
            EnvelopeRequestData request, Errors error, String message) {
        return new EnvelopeResponseData().setErrorCode(error.code());
    }
}
