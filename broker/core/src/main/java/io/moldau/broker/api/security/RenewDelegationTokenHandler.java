package io.moldau.broker.api.security;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.TokenImage;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;

/// `RenewDelegationToken`, API key 39, versions 1–2 (KIP-48).
///
/// - v2: flexible versions
///
/// Allowed for the token's owner and renewers. An expired token cannot be renewed.
public record RenewDelegationTokenHandler(DelegationTokenOperations tokens)
        implements RequestHandler<
                RenewDelegationTokenRequestData, RenewDelegationTokenResponseData> {
    @Override
    public CompletableFuture<RenewDelegationTokenResponseData> handle(
            RequestContext context, RenewDelegationTokenRequestData request) {
        return tokens.changeExpiry(
                        context.basePrincipal(),
                        request.hmac(),
                        token -> renew(context, request, token))
                .thenApply(expiry ->
                        errorResponse(request, expiry.error(), "")
                                .setExpiryTimestampMs(expiry.timestampMs()));
    }

    private CompletableFuture<DelegationTokenOperations.Expiry> renew(
            RequestContext context, RenewDelegationTokenRequestData request, TokenImage token) {
        if (token.hasExpired(tokens.clock().wallMs())) {
            return DelegationTokenOperations.Expiry.rejected(Errors.DELEGATION_TOKEN_EXPIRED);
        }
        return token.isRenewableBy(context.basePrincipal())
                ? tokens.expireAfter(token, tokens.renewPeriodMs(request.renewPeriodMs()))
                : DelegationTokenOperations.Expiry.rejected(Errors.DELEGATION_TOKEN_OWNER_MISMATCH);
    }

    @Override
    public RenewDelegationTokenResponseData errorResponse(
            RenewDelegationTokenRequestData request, Errors error, String message) {
        return new RenewDelegationTokenResponseData().setErrorCode(error.code());
    }
}
