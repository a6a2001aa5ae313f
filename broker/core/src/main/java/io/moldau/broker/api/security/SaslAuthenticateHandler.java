package io.moldau.broker.api.security;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.security.SaslAuthenticator;
import io.moldau.env.RateLimitedLogger;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// `SaslAuthenticate`, API key 36, versions 0–2.
///
/// - v1: session lifetime (KIP-368)
/// - v2: flexible versions
///
/// The response to a raw token ([#RAW_TOKEN_VERSION]) is a raw token. That format cannot carry an
/// error, so on failure the client only sees the connection close. If the mechanism has no further
/// token, nothing is sent, which kafka-python relies on with Kerberos. A listener without SASL
/// responds with ILLEGAL_SASL_STATE.
public final class SaslAuthenticateHandler
        implements RequestHandler<SaslAuthenticateRequestData, SaslAuthenticateResponseData> {
    /// The pseudo-version of a raw SASL token, which has no request header (after SaslHandshake
    /// v0).
    public static final short RAW_TOKEN_VERSION = -1;

    private static final Logger LOGGER = LoggerFactory.getLogger(SaslAuthenticateHandler.class);
    private static final RateLimitedLogger FAILURES = new RateLimitedLogger(LOGGER, Level.WARN);
    private static final String SASL_NOT_ENABLED =
            "This listener does not use SASL: set security.protocol to PLAINTEXT.";

    @Override
    public CompletableFuture<SaslAuthenticateResponseData> handle(
            RequestContext context, SaslAuthenticateRequestData request) {
        var authenticator = context.connection().saslAuthenticator();
        if (authenticator.isEmpty()) {
            return reject(request, Errors.ILLEGAL_SASL_STATE, SASL_NOT_ENABLED);
        }
        return authenticator
                .get()
                .authenticate(request.authBytes(), context.connection().eventLoop())
                .thenCompose(result -> respond(context, request, authenticator.get(), result));
    }

    private CompletableFuture<SaslAuthenticateResponseData> respond(
            RequestContext context,
            SaslAuthenticateRequestData request,
            SaslAuthenticator authenticator,
            SaslAuthenticator.Result result) {
        return switch (result) {
            case SaslAuthenticator.Result.Token(var bytes, var sessionMs) ->
                    CompletableFuture.completedFuture(
                            bytes == null && context.apiVersion() == RAW_TOKEN_VERSION
                                    ? null
                                    : new SaslAuthenticateResponseData()
                                            .setAuthBytes(bytes == null ? new byte[0] : bytes)
                                            .setSessionLifetimeMs(sessionMs));
            case SaslAuthenticator.Result.Rejected(var error, var message, var reason) -> {
                logFailure(context, reason);
                var response =
                        context.apiVersion() == RAW_TOKEN_VERSION
                                ? null
                                : errorResponse(request, error, message);
                yield DelayedAuthenticationFailure.respondAndClose(
                        context.connection(), authenticator, response);
            }
        };
    }

    private static void logFailure(RequestContext context, String reason) {
        var client = context.connection().clientAddress();
        FAILURES.event(client.getHostString() + context.listener() + reason)
                .addKeyValue("client", client)
                .addKeyValue("listener", context.listener())
                .addKeyValue("reason", reason)
                .log("authentication failed");
    }

    @Override
    public SaslAuthenticateResponseData errorResponse(
            SaslAuthenticateRequestData request, Errors error, String message) {
        return new SaslAuthenticateResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
