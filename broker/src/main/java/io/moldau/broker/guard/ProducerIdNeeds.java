package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.cluster;
import static io.moldau.broker.guard.Checks.needs;
import static io.moldau.broker.guard.Checks.transactionalId;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.resource.ResourceType;

/// InitProducerId requires WRITE on the transactional id. Without a transactional id, it requires
/// IDEMPOTENT_WRITE on the cluster or WRITE on any topic (KIP-679).
final class ProducerIdNeeds {
    private ProducerIdNeeds() {}

    private static final Check<InitProducerIdRequestData, InitProducerIdResponseData>
            TRANSACTIONAL =
                    needs(WRITE, transactionalId(InitProducerIdRequestData::transactionalId));
    private static final Check<InitProducerIdRequestData, InitProducerIdResponseData> IDEMPOTENT =
            needs(IDEMPOTENT_WRITE, cluster());

    static Check<InitProducerIdRequestData, InitProducerIdResponseData> check() {
        return (call, request, next) -> {
            if (request.transactionalId() != null) {
                return TRANSACTIONAL.apply(call, request, next);
            }
            return call.permissions().wouldAllowSome(call.client(), WRITE, ResourceType.TOPIC)
                    ? next.apply(request)
                    : IDEMPOTENT.apply(call, request, next);
        };
    }
}
