package io.moldau.broker.guard;

import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;

import io.moldau.broker.access.Resource;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;

/// Removes the topics that the client is not authorized to describe from a DescribeTransactions
/// response.
final class TransactionTopics {
    private TransactionTopics() {}

    static Check<DescribeTransactionsRequestData, DescribeTransactionsResponseData> shown() {
        return (call, request, next) ->
                next.apply(request)
                        .thenApply(answer -> {
                            var shown = Checks.copy(answer);
                            shown.transactionStates()
                                    .forEach(transaction ->
                                            transaction
                                                    .topics()
                                                    .removeIf(topic ->
                                                            !call.might(
                                                                    DESCRIBE,
                                                                    Resource.topic(
                                                                            topic.topic()))));
                            return shown;
                        });
    }
}
