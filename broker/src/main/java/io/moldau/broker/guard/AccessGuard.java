package io.moldau.broker.guard;

import io.moldau.broker.access.Authorizer;
import io.moldau.broker.access.Denials;
import io.moldau.broker.access.Resource;
import io.moldau.broker.api.ReadableTopics;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.TopicAuthorizer;
import io.moldau.metadata.ClusterImage;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;

/// Authorizes requests with the built-in authorizer, on the connection's event loop.
public final class AccessGuard implements Guard {
    private final Permissions permissions;
    private final Supplier<ClusterImage> image;
    private final RequestNeeds needs;
    private final AclVersion aclVersion;

    /// @param createsTopics whether topics are created automatically
    public AccessGuard(
            Authorizer authorizer,
            Denials denials,
            Supplier<ClusterImage> image,
            BooleanSupplier createsTopics) {
        this.permissions = new BuiltInPermissions(authorizer, denials);
        this.image = image;
        this.aclVersion = new AclVersion(image);
        this.needs = new RequestNeeds(createsTopics);
    }

    @Override
    public List<RequestHandler<?, ?>> inFrontOf(Collection<RequestHandler<?, ?>> handlers) {
        return handlers.stream().<RequestHandler<?, ?>>map(this::guarded).toList();
    }

    private <Q extends ApiMessage, S extends ApiMessage> RequestHandler<Q, S> guarded(
            RequestHandler<Q, S> handler) {
        return new GuardedHandler<>(handler, needs.of(handler), permissions, image);
    }

    @Override
    public TopicAuthorizer topicAuthorizer(RequestContext client) {
        return new ClientTopicAuthorizer(client, () -> permissions, aclVersion::get, Runnable::run);
    }

    @Override
    public ReadableTopics readableTopics() {
        return (client, topic) ->
                permissions.allow(client, AclOperation.READ, Resource.topic(topic));
    }
}
