package io.moldau.broker.api.authz;

import io.moldau.broker.api.ReadableTopics;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.TopicAuthorizer;
import java.util.Collection;
import java.util.List;

/// Authorizes requests before their handlers receive them.
public interface RequestAuthorizer {
    /// Wraps each handler with its check from [RequiredPermissions].
    List<RequestHandler<?, ?>> wrap(Collection<RequestHandler<?, ?>> handlers);

    /// Returns the topic authorization for Fetch, whose topics may be in the fetch session instead
    /// of the request.
    ReadableTopics readableTopics();

    /// Returns the topic authorization for regex subscriptions, whose topics the group coordinator
    /// resolves.
    TopicAuthorizer topicAuthorizer(RequestContext client);

    /// Returns the permissions of a user of the admin API, for one operation or list.
    ClientPermissions permissionsOf(RequestContext client);
}
