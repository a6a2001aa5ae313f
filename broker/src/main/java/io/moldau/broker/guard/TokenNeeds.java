package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.copy;
import static io.moldau.broker.guard.Checks.needs;

import io.moldau.broker.access.Resource;
import io.moldau.broker.api.CreateDelegationTokenHandler;
import io.moldau.broker.api.TokenRequests;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Authorizes delegation token requests. A principal can always create and describe its own tokens.
///
/// The tokens of another owner require CREATE_TOKENS or DESCRIBE_TOKENS on that owner (KIP-373), or
/// DESCRIBE on the token.
final class TokenNeeds {
    private TokenNeeds() {}

    static Check<CreateDelegationTokenRequestData, CreateDelegationTokenResponseData> create() {
        return needs(
                AclOperation.CREATE_TOKENS,
                (call, request) -> {
                    var requester = call.client().basePrincipal();
                    var owner = CreateDelegationTokenHandler.owner(request, requester);
                    return owner.equals(requester) || !TokenRequests.mayAsk(requester)
                            ? null
                            : user(owner);
                });
    }

    private static Resource user(KafkaPrincipal principal) {
        return new Resource(ResourceType.USER, principal.toString());
    }

    static Check<DescribeDelegationTokenRequestData, DescribeDelegationTokenResponseData>
            describe() {
        return (call, request, next) ->
                next.apply(request)
                        .thenApply(answer -> {
                            var shown = copy(answer);
                            shown.tokens().removeIf(token -> !isShown(call, token.tokenId()));
                            return shown;
                        });
    }

    private static boolean isShown(Call<?, ?> call, String id) {
        var token = call.image().tokens().get(id);
        return token != null
                && (token.concerns(call.client().basePrincipal())
                        || call.might(
                                AclOperation.DESCRIBE,
                                new Resource(ResourceType.DELEGATION_TOKEN, id))
                        || call.might(AclOperation.DESCRIBE_TOKENS, user(token.owner())));
    }
}
