package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.all;
import static io.moldau.broker.guard.Checks.each;
import static io.moldau.broker.guard.Checks.needs;
import static io.moldau.broker.guard.Checks.topic;
import static io.moldau.broker.guard.Checks.transactionalId;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;

/// Produce requires WRITE on the transactional id, if there is one, and on each topic.
///
/// A request with `acks=0` has no response, so the broker signals a denial by closing the
/// connection.
final class ProduceNeeds {
    private ProduceNeeds() {}

    private static final Check<ProduceRequestData, ProduceResponseData> WRITES =
            all(
                    needs(WRITE, transactionalId(ProduceRequestData::transactionalId)),
                    each(
                            WRITE,
                            ProduceRequestData::topicData,
                            topic(each -> each.name(), each -> each.topicId()),
                            ProduceResponseData::responses));

    static Check<ProduceRequestData, ProduceResponseData> check() {
        return (call, request, next) ->
                request.acks() == 0
                        ? WRITES.apply(
                                        call,
                                        request,
                                        rest ->
                                                next.apply(rest)
                                                        .thenApply(_ -> new ProduceResponseData()))
                                .thenApply(refused -> {
                                    if (!refused.responses().isEmpty()) {
                                        call.client().connection().close();
                                    }
                                    return null;
                                })
                        : WRITES.apply(call, request, next);
    }
}
