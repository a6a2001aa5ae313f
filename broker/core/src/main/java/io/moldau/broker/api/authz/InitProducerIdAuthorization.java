package io.moldau.broker.api.authz;

import static io.moldau.broker.api.authz.AuthorizationChecks.cluster;
import static io.moldau.broker.api.authz.AuthorizationChecks.require;
import static io.moldau.broker.api.authz.AuthorizationChecks.transactionalId;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.resource.ResourceType;

/// InitProducerId requires WRITE on the transactional id. Without a transactional id, it requires
/// IDEMPOTENT_WRITE on the cluster or WRITE on any topic (KIP-679).
final class InitProducerIdAuthorization {
    private InitProducerIdAuthorization() {}

    private static final AuthorizationCheck<InitProducerIdRequestData, InitProducerIdResponseData>
            TRANSACTIONAL =
                    require(WRITE, transactionalId(InitProducerIdRequestData::transactionalId));
    private static final AuthorizationCheck<InitProducerIdRequestData, InitProducerIdResponseData>
            IDEMPOTENT = require(IDEMPOTENT_WRITE, cluster());

    static AuthorizationCheck<InitProducerIdRequestData, InitProducerIdResponseData> check() {
        return (context, request, next) -> {
            if (request.transactionalId() != null) {
                return TRANSACTIONAL.apply(context, request, next);
            }
            return context.permissions()
                            .authorizeByResourceType(context.client(), WRITE, ResourceType.TOPIC)
                    ? next.apply(request)
                    : IDEMPOTENT.apply(context, request, next);
        };
    }
}
