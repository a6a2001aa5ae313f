package io.moldau.broker.api;

import io.moldau.broker.security.SaslLogin;
import io.moldau.env.RareLog;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// `SaslAuthenticate`, API key 36, versions 0–2.
///
/// - v1: session lifetime (KIP-368)
/// - v2: flexible versions
///
/// The response to a raw token ([#BARE_TOKEN]) is a raw token. That format cannot carry an error,
/// so on failure the client only sees the connection close. If the mechanism has no further token,
/// nothing is sent, which kafka-python relies on with Kerberos. A listener without SASL responds
/// with ILLEGAL_SASL_STATE.
public final class SaslAuthenticateHandler
        implements RequestHandler<SaslAuthenticateRequestData, SaslAuthenticateResponseData> {
    /// The pseudo-version of a raw SASL token, which has no request header (after SaslHandshake
    /// v0).
    public static final short BARE_TOKEN = -1;

    private static final Logger LOGGER = LoggerFactory.getLogger(SaslAuthenticateHandler.class);
    private static final RareLog REFUSALS = new RareLog(LOGGER, Level.WARN);
    private static final String NOT_ASKED_FOR =
            "This listener does not use SASL: set security.protocol to PLAINTEXT.";

    @Override
    public ApiKeys key() {
        return ApiKeys.SASL_AUTHENTICATE;
    }

    @Override
    public CompletableFuture<SaslAuthenticateResponseData> handle(
            RequestContext context, SaslAuthenticateRequestData request) {
        var login = context.connection().login();
        if (login.isEmpty()) {
            return CompletableFuture.completedFuture(
                    errorResponse(request, Errors.ILLEGAL_SASL_STATE, NOT_ASKED_FOR));
        }
        return login.get()
                .prove(request.authBytes(), context.connection().eventLoop())
                .thenCompose(reply -> respond(context, request, login.get(), reply));
    }

    private CompletableFuture<SaslAuthenticateResponseData> respond(
            RequestContext context,
            SaslAuthenticateRequestData request,
            SaslLogin login,
            SaslLogin.Reply reply) {
        return switch (reply) {
            case SaslLogin.Reply.Token(var bytes, var sessionMs) ->
                    CompletableFuture.completedFuture(
                            bytes == null && context.apiVersion() == BARE_TOKEN
                                    ? null
                                    : new SaslAuthenticateResponseData()
                                            .setAuthBytes(bytes == null ? new byte[0] : bytes)
                                            .setSessionLifetimeMs(sessionMs));
            case SaslLogin.Reply.Refused(var error, var message, var reason) -> {
                tell(context, reason);
                var answer =
                        context.apiVersion() == BARE_TOKEN
                                ? null
                                : errorResponse(request, error, message);
                yield Refusals.later(context.connection(), login, answer);
            }
        };
    }

    private static void tell(RequestContext context, String reason) {
        var client = context.connection().clientAddress();
        REFUSALS.event(client.getHostString() + context.listener() + reason)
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
