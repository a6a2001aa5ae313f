package io.moldau.broker.api.security;

import io.moldau.broker.api.Actor;
import io.moldau.broker.api.LoginFailure;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `SaslHandshake`, API key 17, versions 0–1.
///
/// - v0: the SASL tokens follow as raw frames, without request headers
/// - v1: the tokens follow in SaslAuthenticate requests
///
/// Like Kafka, a listener without SASL responds with ILLEGAL_SASL_STATE and no mechanisms, so that
/// a misconfigured client reports the problem instead of reconnecting forever. A client whose
/// session does not expire gets the same response. A re-authentication with another mechanism gets
/// none, and its connection is closed.
public final class SaslHandshakeHandler
        implements RequestHandler<SaslHandshakeRequestData, SaslHandshakeResponseData> {
    @Override
    public CompletableFuture<SaslHandshakeResponseData> handle(
            RequestContext context, SaslHandshakeRequestData request) {
        var authenticator = context.connection().saslAuthenticator();
        if (authenticator.isEmpty() || authenticator.get().hasPermanentSession()) {
            return CompletableFuture.completedFuture(
                    response(Errors.ILLEGAL_SASL_STATE, List.of()));
        }
        boolean rawTokens = context.apiVersion() == 0;
        boolean isReauthentication = authenticator.get().isAuthenticated();
        var error = authenticator.get().selectMechanism(request.mechanism(), rawTokens);
        var response = response(error, authenticator.get().mechanisms());
        if (error != Errors.NONE) {
            var actor = Actor.unauthenticated(context.connection(), context.clientId());
            context.connection()
                    .auditor()
                    .onLoginFailed(actor, new LoginFailure("", "", error.name(), null));
        }
        return error == Errors.NONE
                ? CompletableFuture.completedFuture(response)
                : DelayedAuthenticationFailure.respondAndClose(
                        context.connection(),
                        authenticator.get(),
                        isReauthentication ? null : response);
    }

    private static SaslHandshakeResponseData response(Errors error, List<String> mechanisms) {
        return new SaslHandshakeResponseData().setErrorCode(error.code()).setMechanisms(mechanisms);
    }

    @Override
    public SaslHandshakeResponseData errorResponse(
            SaslHandshakeRequestData request, Errors error, String message) {
        return response(error, List.of());
    }
}
