package io.moldau.broker.guard;

import io.moldau.broker.api.ReadableTopics;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.TopicAuthorizer;
import java.util.Collection;
import java.util.List;

/// Authorizes requests before their handlers receive them.
public interface Guard {
    /// The same handlers, each behind its row of [RequestNeeds].
    List<RequestHandler<?, ?>> inFrontOf(Collection<RequestHandler<?, ?>> handlers);

    /// For fetches, whose topics are in their session and not in the request.
    ReadableTopics readableTopics();

    /// For regex subscriptions, whose topics the group coordinator resolves.
    TopicAuthorizer topicAuthorizer(RequestContext client);
}
