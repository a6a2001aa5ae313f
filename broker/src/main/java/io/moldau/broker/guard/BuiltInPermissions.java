package io.moldau.broker.guard;

import static io.moldau.broker.guard.Permissions.question;

import io.moldau.broker.access.Authorizer;
import io.moldau.broker.access.Denials;
import io.moldau.broker.access.Resource;
import io.moldau.broker.api.RequestContext;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// The decisions of the built-in authorizer. Never blocks, and is shared by all requests.
final class BuiltInPermissions implements Permissions {
    private final Authorizer authorizer;
    private final Denials denials;

    BuiltInPermissions(Authorizer authorizer, Denials denials) {
        this.authorizer = authorizer;
        this.denials = denials;
    }

    @Override
    public boolean allow(RequestContext client, AclOperation operation, Resource resource) {
        var question = question(client, operation, resource);
        var verdict = authorizer.verdict(question);
        if (!verdict.isAllowed() && !resource.equals(Resource.NAMELESS_TOPIC)) {
            denials.add(question, verdict, client.apiKey(), client.clientId());
        }
        return verdict.isAllowed();
    }

    @Override
    public boolean wouldAllow(RequestContext client, AclOperation operation, Resource resource) {
        return authorizer.allows(question(client, operation, resource));
    }

    @Override
    public boolean wouldAllowSome(
            RequestContext client, AclOperation operation, ResourceType type) {
        return authorizer.allowsSome(question(client, operation, new Resource(type, "")));
    }
}
