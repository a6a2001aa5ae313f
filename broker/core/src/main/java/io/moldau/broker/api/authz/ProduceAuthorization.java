package io.moldau.broker.api.authz;

import static io.moldau.broker.api.authz.AuthorizationChecks.all;
import static io.moldau.broker.api.authz.AuthorizationChecks.require;
import static io.moldau.broker.api.authz.AuthorizationChecks.requireForEach;
import static io.moldau.broker.api.authz.AuthorizationChecks.topic;
import static io.moldau.broker.api.authz.AuthorizationChecks.transactionalId;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;

/// Produce requires WRITE on the transactional id, if there is one, and on each topic.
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

    static AuthorizationCheck<ProduceRequestData, ProduceResponseData> check() {
        return (context, request, next) ->
                request.acks() == 0
                        ? WRITES.apply(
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
                        : WRITES.apply(context, request, next);
    }
}
