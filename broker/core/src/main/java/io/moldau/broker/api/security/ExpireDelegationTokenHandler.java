package io.moldau.broker.api.security;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.MetadataCommand.SetTokenExpiry;
import io.moldau.metadata.TokenImage;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `ExpireDelegationToken`, API key 40, versions 1–2 (KIP-48).
///
/// - v2: flexible versions
///
/// Allowed for the token's owner and renewers. A negative period removes the token immediately,
/// even if it has already expired.
public record ExpireDelegationTokenHandler(DelegationTokenOperations tokens)
        implements RequestHandler<
                ExpireDelegationTokenRequestData, ExpireDelegationTokenResponseData> {
    @Override
    public CompletableFuture<ExpireDelegationTokenResponseData> handle(
            RequestContext context, ExpireDelegationTokenRequestData request) {
        return tokens.changeExpiry(
                        context.basePrincipal(),
                        request.hmac(),
                        token -> expire(context, request, token))
                .thenApply(expiry ->
                        errorResponse(request, expiry.error(), "")
                                .setExpiryTimestampMs(expiry.timestampMs()));
    }

    private CompletableFuture<DelegationTokenOperations.Expiry> expire(
            RequestContext context, ExpireDelegationTokenRequestData request, TokenImage token) {
        if (!token.isRenewableBy(context.basePrincipal())) {
            return DelegationTokenOperations.Expiry.rejected(
                    Errors.DELEGATION_TOKEN_OWNER_MISMATCH);
        }
        if (request.expiryTimePeriodMs() < 0) {
            return remove(token);
        }
        return token.hasExpired(tokens.clock().wallMs())
                ? DelegationTokenOperations.Expiry.rejected(Errors.DELEGATION_TOKEN_EXPIRED)
                : tokens.expireAfter(token, request.expiryTimePeriodMs());
    }

    private CompletableFuture<DelegationTokenOperations.Expiry> remove(TokenImage token) {
        long nowMs = tokens.clock().wallMs();
        return tokens.submit(new SetTokenExpiry(token.id(), null))
                .thenApply(error -> new DelegationTokenOperations.Expiry(error, nowMs));
    }

    @Override
    public ExpireDelegationTokenResponseData errorResponse(
            ExpireDelegationTokenRequestData request, Errors error, String message) {
        return new ExpireDelegationTokenResponseData().setErrorCode(error.code());
    }
}
