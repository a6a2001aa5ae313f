package io.moldau.broker.api.authz;

import static io.moldau.broker.api.authz.AuthorizationChecks.all;
import static io.moldau.broker.api.authz.AuthorizationChecks.cluster;
import static io.moldau.broker.api.authz.AuthorizationChecks.require;
import static io.moldau.broker.api.authz.AuthorizationChecks.requireForEach;
import static io.moldau.broker.api.authz.AuthorizationChecks.topic;
import static io.moldau.broker.api.authz.AuthorizationChecks.transactionalId;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.moldau.broker.partition.append.LinkWriteCheck;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Produce requires WRITE on the transactional id, if there is one, and on each topic. A batch with
/// the producer ID of a reversed link is not validated against schemas, so it also requires
/// CLUSTER_ACTION, as the link's markers do.
///
/// A request with `acks=0` has no response, so the broker signals a denial by closing the
/// connection.
final class ProduceAuthorization {
    private static final int TOPIC_ID_VERSION = 13;

    private ProduceAuthorization() {}

    private static final AuthorizationCheck<ProduceRequestData, ProduceResponseData> WRITES =
            all(
                    require(WRITE, transactionalId(ProduceRequestData::transactionalId)),
                    requireForEach(
                            WRITE,
                            ProduceRequestData::topicData,
                            topic(each -> each.name(), each -> each.topicId(), TOPIC_ID_VERSION),
                            ProduceResponseData::responses));

    private static final AuthorizationCheck<ProduceRequestData, ProduceResponseData> LINK_WRITES =
            all(require(CLUSTER_ACTION, cluster()), WRITES);

    private static AuthorizationCheck<ProduceRequestData, ProduceResponseData> checkFor(
            ProduceRequestData request) {
        for (var topic : request.topicData()) {
            for (var data : topic.partitionData()) {
                if (data.records() instanceof MemoryRecords records
                        && LinkWriteCheck.isFromReversedLink(records.buffer())) {
                    return LINK_WRITES;
                }
            }
        }
        return WRITES;
    }

    static AuthorizationCheck<ProduceRequestData, ProduceResponseData> check() {
        return (context, request, next) ->
                request.acks() == 0
                        ? checkFor(request)
                                .apply(
                                        context,
                                        request,
                                        allowed ->
                                                next.apply(allowed)
                                                        .thenApply(_ -> new ProduceResponseData()))
                                .thenApply(denied -> {
                                    if (!denied.responses().isEmpty()) {
                                        context.client().connection().close();
                                    }
                                    return null;
                                })
                        : checkFor(request).apply(context, request, next);
    }
}
