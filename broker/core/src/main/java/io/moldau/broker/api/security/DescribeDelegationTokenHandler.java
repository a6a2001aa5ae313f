package io.moldau.broker.api.security;

import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.TokenImage;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeDelegationTokenResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;

/// `DescribeDelegationToken`, API key 41, versions 1–3 (KIP-48).
///
/// - v2: flexible versions
/// - v3: the requester of a token (KIP-373)
///
/// The response includes the tokens' HMACs. The authorization layer removes the tokens that the
/// client may not describe.
public record DescribeDelegationTokenHandler(DelegationTokenOperations tokens)
        implements RequestHandler<
                DescribeDelegationTokenRequestData, DescribeDelegationTokenResponseData> {
    @Override
    public CompletableFuture<DescribeDelegationTokenResponseData> handle(
            RequestContext context, DescribeDelegationTokenRequestData request) {
        var rejection = tokens.validateClient(context.basePrincipal());
        return CompletableFuture.completedFuture(
                rejection == Errors.NONE
                        ? new DescribeDelegationTokenResponse(
                                        context.apiVersion(),
                                        0,
                                        Errors.NONE,
                                        requestedTokens(request))
                                .data()
                        : errorResponse(request, rejection, ""));
    }

    private List<DelegationToken> requestedTokens(DescribeDelegationTokenRequestData request) {
        var owners =
                request.owners() == null
                        ? null
                        : request.owners().stream()
                                .map(owner ->
                                        new KafkaPrincipal(
                                                owner.principalType(), owner.principalName()))
                                .collect(Collectors.toSet());
        return tokens.metadata().image().tokens().values().stream()
                .filter(token ->
                        owners == null
                                || owners.contains(token.owner())
                                || owners.contains(token.requester())
                                || token.renewers().stream().anyMatch(owners::contains))
                .sorted(Comparator.comparingLong(TokenImage::issueTimestampMs))
                .map(this::toDelegationToken)
                .toList();
    }

    private DelegationToken toDelegationToken(TokenImage token) {
        return new DelegationToken(
                new TokenInformation(
                        token.id(),
                        token.owner(),
                        token.requester(),
                        token.renewers(),
                        token.issueTimestampMs(),
                        token.maxTimestampMs(),
                        token.expiryTimestampMs()),
                tokens.tokens().hmac(token.id()));
    }

    @Override
    public DescribeDelegationTokenResponseData errorResponse(
            DescribeDelegationTokenRequestData request, Errors error, String message) {
        return new DescribeDelegationTokenResponseData().setErrorCode(error.code());
    }
}
