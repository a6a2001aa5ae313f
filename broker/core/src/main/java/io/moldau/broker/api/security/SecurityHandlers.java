package io.moldau.broker.api.security;

import io.moldau.broker.api.HandlerDependencies;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.security.DelegationTokens;
import java.util.List;
import java.util.function.Supplier;

/// Lists the handlers for SASL, SCRAM credentials, delegation tokens and ACLs.
public final class SecurityHandlers {
    private SecurityHandlers() {}

    public static List<RequestHandler<?, ?>> create(
            HandlerDependencies node,
            DelegationTokens delegationTokens,
            AclStore aclStore,
            Supplier<Administrators> administrators) {
        var guard = new LastAdministratorGuard(node.metadata(), administrators);
        var acls =
                aclStore instanceof MetadataAclStore stored ? stored.changingWith(guard) : aclStore;
        var tokens =
                new DelegationTokenOperations(
                        node.metadata(), delegationTokens, node.settings(), node.clock());
        return List.of(
                new SaslHandshakeHandler(),
                new SaslAuthenticateHandler(),
                new DescribeUserScramCredentialsHandler(node.metadata()),
                new AlterUserScramCredentialsHandler(guard),
                new CreateDelegationTokenHandler(tokens),
                new RenewDelegationTokenHandler(tokens),
                new ExpireDelegationTokenHandler(tokens),
                new DescribeDelegationTokenHandler(tokens),
                new DescribeAclsHandler(acls),
                new CreateAclsHandler(acls),
                new DeleteAclsHandler(acls));
    }
}
