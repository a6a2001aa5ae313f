package io.moldau.broker.api.security;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.config.definition.TokenSettings;
import io.moldau.metadata.MetadataCommand.IssueToken;
import io.moldau.metadata.TokenImage;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// `CreateDelegationToken`, API key 38, versions 1–3 (KIP-48).
///
/// - v2: flexible versions
/// - v3: tokens on behalf of another principal (KIP-373)
///
/// The response is sent when every live node accepts the token.
public record CreateDelegationTokenHandler(DelegationTokenOperations tokens)
        implements RequestHandler<
                CreateDelegationTokenRequestData, CreateDelegationTokenResponseData> {
    /// Returns the owner of the new token: the principal in the request, or else the requester.
    public static KafkaPrincipal owner(
            CreateDelegationTokenRequestData request, KafkaPrincipal requester) {
        var name = request.ownerPrincipalName();
        var type = request.ownerPrincipalType();
        return name == null || name.isEmpty()
                ? requester
                : new KafkaPrincipal(type == null ? KafkaPrincipal.USER_TYPE : type, name);
    }

    @Override
    public CompletableFuture<CreateDelegationTokenResponseData> handle(
            RequestContext context, CreateDelegationTokenRequestData request) {
        var rejection = tokens.validateClient(context.basePrincipal());
        if (rejection == Errors.NONE
                && request.renewers().stream()
                        .anyMatch(renewer ->
                                !renewer.principalType().equals(KafkaPrincipal.USER_TYPE))) {
            rejection = Errors.INVALID_PRINCIPAL_TYPE;
        }
        if (rejection != Errors.NONE) {
            return CompletableFuture.completedFuture(rejection(context, request, rejection));
        }
        var token = token(context.basePrincipal(), request);
        return tokens.submit(new IssueToken(token))
                .thenApply(error ->
                        error == Errors.NONE
                                ? response(context, token)
                                : rejection(context, request, error));
    }

    /// Returns an error response that names the owner and the requester.
    public static CreateDelegationTokenResponseData rejection(
            RequestContext context, CreateDelegationTokenRequestData request, Errors error) {
        var requester = context.basePrincipal();
        return CreateDelegationTokenResponse.prepareResponse(
                        context.apiVersion(), 0, error, owner(request, requester), requester)
                .data();
    }

    private TokenImage token(KafkaPrincipal requester, CreateDelegationTokenRequestData request) {
        long nowMs = tokens.clock().wallMs();
        long lifetimeMs = tokens.settings().get().getLong(TokenSettings.MAX_LIFETIME_MS);
        if (request.maxLifetimeMs() > 0) {
            lifetimeMs = Math.min(lifetimeMs, request.maxLifetimeMs());
        }
        long maxMs = DelegationTokenOperations.saturatedAdd(nowMs, lifetimeMs);
        return new TokenImage(
                Uuid.randomUuid().toString(),
                owner(request, requester),
                requester,
                request.renewers().stream()
                        .map(renewer ->
                                new KafkaPrincipal(
                                        renewer.principalType(), renewer.principalName()))
                        .toList(),
                nowMs,
                maxMs,
                Math.min(
                        maxMs,
                        DelegationTokenOperations.saturatedAdd(nowMs, tokens.renewPeriodMs(0))));
    }

    private CreateDelegationTokenResponseData response(RequestContext context, TokenImage token) {
        return CreateDelegationTokenResponse.prepareResponse(
                        context.apiVersion(),
                        0,
                        Errors.NONE,
                        token.owner(),
                        token.requester(),
                        token.issueTimestampMs(),
                        token.expiryTimestampMs(),
                        token.maxTimestampMs(),
                        token.id(),
                        ByteBuffer.wrap(tokens.tokens().hmac(token.id())))
                .data();
    }

    @Override
    public CreateDelegationTokenResponseData errorResponse(
            CreateDelegationTokenRequestData request, Errors error, String message) {
        return new CreateDelegationTokenResponseData().setErrorCode(error.code());
    }
}
