package io.moldau.broker.net;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// A handler that runs a function supplied by the test. For Produce it retains the frame and allows
/// pipelining, as the real handler does.
record StubRequestHandler<Q extends ApiMessage, S extends ApiMessage>(
        ApiKeys key, BiFunction<RequestContext, Q, CompletableFuture<S>> function)
        implements RequestHandler<Q, S> {
    /// Returns a handler that responds immediately with the schema's default response.
    static StubRequestHandler<ApiMessage, ApiMessage> immediate(ApiKeys key) {
        return new StubRequestHandler<>(
                key, (_, _) -> CompletableFuture.completedFuture(key.messageType.newResponse()));
    }

    @Override
    public CompletableFuture<S> handle(RequestContext context, Q request) {
        return function.apply(context, request);
    }

    @Override
    @SuppressWarnings("unchecked") // The API key determines the response type.
    public S errorResponse(Q request, Errors error, String message) {
        S response = (S) key.messageType.newResponse();
        switch (response) {
            case MetadataResponseData metadata -> metadata.setErrorCode(error.code());
            case FetchResponseData fetch -> fetch.setErrorCode(error.code());
            case ProduceResponseData produce -> produce.setThrottleTimeMs(error.code());
            default -> {
                // No test checks the errors of other responses.
            }
        }
        return response;
    }

    @Override
    public boolean keepsRequestBuffer() {
        return key == ApiKeys.PRODUCE;
    }

    @Override
    public boolean pipelines() {
        return key == ApiKeys.PRODUCE;
    }
}
