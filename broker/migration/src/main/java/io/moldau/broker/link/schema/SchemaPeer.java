package io.moldau.broker.link.schema;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.SchemasRequest;
import io.moldau.proto.link.SchemasResponse;
import org.jspecify.annotations.NullMarked;

/// Sends a request to the [SchemaOperations] of the other cluster.
@NullMarked
interface SchemaPeer {
    SchemasResponse call(SchemasRequest.Builder request) throws LinkException;

    static SchemaPeer of(LinkContext link, PeerClient client) {
        return request ->
                client.call(link, PeerRequest.newBuilder().setSchemas(request)).getSchemas();
    }
}
