package io.moldau.broker.guard;

import io.moldau.broker.access.Resource;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestHandler;
import io.moldau.metadata.ClusterImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The context in which the checks of [RequestNeeds] authorize one request.
///
/// @param image the metadata image at the time the request was received
record Call<Q extends ApiMessage, S extends ApiMessage>(
        RequestContext client,
        RequestHandler<Q, S> handler,
        Permissions permissions,
        ClusterImage image) {

    boolean may(AclOperation operation, Resource resource) {
        return permissions.allow(client, operation, resource);
    }

    /// Like [#may], but does not record a denial. Used where a denial only filters the response or
    /// leads to another check.
    boolean might(AclOperation operation, Resource resource) {
        return permissions.wouldAllow(client, operation, resource);
    }

    /// Builds the response to a request that is denied as a whole.
    S refusal(Q request, Errors error) {
        return handler.errorResponse(request, error, error.message());
    }

    /// Resolves a topic that a request identifies by name or by id. Returns null if the id is
    /// unknown.
    @Nullable Resource topic(@Nullable String name, Uuid id) {
        var found = id.equals(Uuid.ZERO_UUID) ? name : image.topicName(id);
        return found == null ? null : Resource.topic(found);
    }
}
