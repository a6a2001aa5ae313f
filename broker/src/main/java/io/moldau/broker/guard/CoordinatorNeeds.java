package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.each;
import static io.moldau.broker.guard.Checks.needs;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;

import io.moldau.broker.access.Resource;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/// FindCoordinator requires DESCRIBE on each group or transactional id. A share coordinator lookup
/// requires CLUSTER_ACTION on the cluster.
final class CoordinatorNeeds {
    private CoordinatorNeeds() {}

    private static final Check<FindCoordinatorRequestData, FindCoordinatorResponseData> SHARE =
            needs(CLUSTER_ACTION, Checks.cluster());
    private static final Check<FindCoordinatorRequestData, FindCoordinatorResponseData> ONE =
            needs(DESCRIBE, (_, request) -> resource(request, request.key()));

    static Check<FindCoordinatorRequestData, FindCoordinatorResponseData> check() {
        return (call, request, next) -> {
            if (request.keyType() == CoordinatorType.SHARE.id()) {
                return SHARE.apply(call, request, next);
            }
            if (request.keyType() != CoordinatorType.GROUP.id()
                    && request.keyType() != CoordinatorType.TRANSACTION.id()) {
                return next.apply(request); // The handler rejects an unknown type.
            }
            return call.client().apiVersion() < FindCoordinatorRequest.MIN_BATCHED_VERSION
                    ? ONE.apply(call, request, next)
                    : many(request).apply(call, request, next);
        };
    }

    /// Since v4, a request contains a list of keys.
    private static Check<FindCoordinatorRequestData, FindCoordinatorResponseData> many(
            FindCoordinatorRequestData request) {
        return each(
                DESCRIBE,
                FindCoordinatorRequestData::coordinatorKeys,
                (_, key) -> resource(request, key),
                FindCoordinatorResponseData::coordinators);
    }

    private static Resource resource(FindCoordinatorRequestData request, String key) {
        return request.keyType() == CoordinatorType.TRANSACTION.id()
                ? Resource.transactionalId(key)
                : Resource.group(key);
    }
}
