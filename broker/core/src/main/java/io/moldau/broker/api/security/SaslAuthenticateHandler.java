package io.moldau.broker.api.security;

import io.moldau.broker.api.Actor;
import io.moldau.broker.api.LoginFailure;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.security.SaslAuthenticator;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.Errors;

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

    /// OAUTHBEARER rejects a token with a challenge, which the client should acknowledge with this
    /// byte (RFC 7628). It may also disconnect, or send another token.
    private static final byte[] OAUTH_ACKNOWLEDGEMENT = {1};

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
        auditFailure(context, request, authenticator, result);
        return switch (result) {
            case SaslAuthenticator.Result.Token(var bytes, var sessionMs) ->
                    CompletableFuture.completedFuture(
                            bytes == null && context.apiVersion() == RAW_TOKEN_VERSION
                                    ? null
                                    : new SaslAuthenticateResponseData()
                                            .setAuthBytes(bytes == null ? new byte[0] : bytes)
                                            .setSessionLifetimeMs(sessionMs));
            case SaslAuthenticator.Result.Rejected(var error, var message, _) -> {
                var response =
                        context.apiVersion() == RAW_TOKEN_VERSION
                                ? null
                                : errorResponse(request, error, message);
                yield DelayedAuthenticationFailure.respondAndClose(
                        context.connection(), authenticator, response);
            }
        };
    }

    private static void auditFailure(
            RequestContext context,
            SaslAuthenticateRequestData request,
            SaslAuthenticator authenticator,
            SaslAuthenticator.Result result) {
        boolean isOAuth = authenticator.lastMechanism().equals("OAUTHBEARER");
        var reason =
                switch (result) {
                    case SaslAuthenticator.Result.Token(var bytes, _) ->
                            isOAuth && bytes != null && !authenticator.isAuthenticated()
                                    ? new String(bytes, StandardCharsets.UTF_8)
                                    : null;
                    case SaslAuthenticator.Result.Rejected rejected ->
                            isOAuth && Arrays.equals(request.authBytes(), OAUTH_ACKNOWLEDGEMENT)
                                    ? null
                                    : rejected.reason();
                };
        if (reason != null) {
            var connection = context.connection();
            var failure =
                    new LoginFailure(
                            authenticator.lastMechanism(),
                            authenticator.claimedUser(),
                            Errors.SASL_AUTHENTICATION_FAILED.name(),
                            reason);
            connection
                    .auditor()
                    .onLoginFailed(Actor.unauthenticated(connection, context.clientId()), failure);
        }
    }

    @Override
    public SaslAuthenticateResponseData errorResponse(
            SaslAuthenticateRequestData request, Errors error, String message) {
        return new SaslAuthenticateResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }
}
