package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.cluster;
import static io.moldau.broker.guard.Checks.needs;
import static io.moldau.broker.guard.Checks.transactionalId;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.moldau.broker.access.Resource;
import java.util.HashSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/// AddPartitionsToTxn requires WRITE on the transactional id and on each topic. Either all
/// partitions are added or none. Since v4, only brokers send the request, and it requires
/// CLUSTER_ACTION on the cluster.
final class AddPartitionsNeeds {
    private AddPartitionsNeeds() {}

    private static final short BROKERS_VERSION = 4;

    private static final Check<AddPartitionsToTxnRequestData, AddPartitionsToTxnResponseData>
            BROKERS = needs(CLUSTER_ACTION, cluster());
    private static final Check<AddPartitionsToTxnRequestData, AddPartitionsToTxnResponseData>
            CLIENTS =
                    Checks.all(
                            needs(
                                    WRITE,
                                    transactionalId(
                                            AddPartitionsToTxnRequestData
                                                    ::v3AndBelowTransactionalId)),
                            AddPartitionsNeeds::allTopics);

    static Check<AddPartitionsToTxnRequestData, AddPartitionsToTxnResponseData> check() {
        return (call, request, next) ->
                (call.client().apiVersion() < BROKERS_VERSION ? CLIENTS : BROKERS)
                        .apply(call, request, next);
    }

    private static CompletableFuture<AddPartitionsToTxnResponseData> allTopics(
            Call<AddPartitionsToTxnRequestData, AddPartitionsToTxnResponseData> call,
            AddPartitionsToTxnRequestData request,
            Function<
                            AddPartitionsToTxnRequestData,
                            CompletableFuture<AddPartitionsToTxnResponseData>>
                    next) {
        var denied = new HashSet<String>();
        for (var topic : request.v3AndBelowTopics()) {
            if (!call.may(WRITE, Resource.topic(topic.name()))) {
                denied.add(topic.name());
            }
        }
        if (denied.isEmpty()) {
            return next.apply(request);
        }
        var refusal = call.refusal(request, Errors.OPERATION_NOT_ATTEMPTED);
        for (var topic : refusal.resultsByTopicV3AndBelow()) {
            if (denied.contains(topic.name())) {
                topic.resultsByPartition()
                        .forEach(partition ->
                                partition.setPartitionErrorCode(
                                        Errors.TOPIC_AUTHORIZATION_FAILED.code()));
            }
        }
        return CompletableFuture.completedFuture(refusal);
    }
}
