package io.moldau.broker.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// `SaslHandshake`, API key 17, versions 0–1.
///
/// - v0: the SASL tokens follow as raw frames, without request headers
/// - v1: the tokens follow in SaslAuthenticate requests
///
/// Like Kafka, a listener without SASL responds with ILLEGAL_SASL_STATE and no mechanisms, so that
/// a misconfigured client reports the problem instead of reconnecting forever.
public final class SaslHandshakeHandler
        implements RequestHandler<SaslHandshakeRequestData, SaslHandshakeResponseData> {
    @Override
    public ApiKeys key() {
        return ApiKeys.SASL_HANDSHAKE;
    }

    @Override
    public CompletableFuture<SaslHandshakeResponseData> handle(
            RequestContext context, SaslHandshakeRequestData request) {
        var login = context.connection().login();
        if (login.isEmpty()) {
            return CompletableFuture.completedFuture(answer(Errors.ILLEGAL_SASL_STATE, List.of()));
        }
        boolean bare = context.apiVersion() == 0;
        var error = login.get().choose(request.mechanism(), bare);
        var answer = answer(error, login.get().mechanisms());
        return error == Errors.NONE
                ? CompletableFuture.completedFuture(answer)
                : Refusals.later(context.connection(), login.get(), answer);
    }

    private static SaslHandshakeResponseData answer(Errors error, List<String> mechanisms) {
        return new SaslHandshakeResponseData().setErrorCode(error.code()).setMechanisms(mechanisms);
    }

    @Override
    public SaslHandshakeResponseData errorResponse(
            SaslHandshakeRequestData request, Errors error, String message) {
        return answer(error, List.of());
    }
}
