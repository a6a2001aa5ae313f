package io.moldau.broker.guard;

import io.moldau.broker.access.Authorizer;
import io.moldau.broker.access.Denials;
import io.moldau.broker.access.Question;
import io.moldau.broker.access.Resource;
import io.moldau.broker.api.RequestContext;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// What clients may do, asked in the name of one request.
final class Permissions {
    private final Authorizer authorizer;
    private final Denials denials;

    Permissions(Authorizer authorizer, Denials denials) {
        this.authorizer = authorizer;
        this.denials = denials;
    }

    /// Whether the client may do what it asked for. A no is remembered for the operator.
    boolean allow(RequestContext client, AclOperation operation, Resource resource) {
        var question = question(client, operation, resource);
        var verdict = authorizer.verdict(question);
        if (!verdict.isAllowed() && !resource.equals(Resource.NAMELESS_TOPIC)) {
            denials.add(question, verdict, client.apiKey(), client.clientId());
        }
        return verdict.isAllowed();
    }

    /// The same where a no takes nothing away that was asked for.
    boolean wouldAllow(RequestContext client, AclOperation operation, Resource resource) {
        return authorizer.allows(question(client, operation, resource));
    }

    /// Whether the client may do it to anything of the type.
    boolean wouldAllowSome(RequestContext client, AclOperation operation, ResourceType type) {
        return authorizer.allowsSome(question(client, operation, new Resource(type, "")));
    }

    private static Question question(
            RequestContext client, AclOperation operation, Resource resource) {
        return new Question(
                client.principal().getPrincipalType() + ":" + client.principal().getName(),
                client.connection().clientAddress().getAddress().getHostAddress(),
                operation,
                resource);
    }
}
