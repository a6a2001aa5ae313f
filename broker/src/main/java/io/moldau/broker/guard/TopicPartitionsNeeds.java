package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.each;
import static io.moldau.broker.guard.Checks.topic;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;

import io.moldau.broker.access.Resource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;

/// DescribeTopicPartitions requires DESCRIBE on each topic. A request for all topics returns those
/// that the client is authorized to describe, and the cursor never refers to any other topic.
final class TopicPartitionsNeeds {
    private TopicPartitionsNeeds() {}

    private static final Check<
                    DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData>
            NAMED =
                    each(
                            DESCRIBE,
                            DescribeTopicPartitionsRequestData::topics,
                            topic(each -> each.name()),
                            DescribeTopicPartitionsResponseData::topics);

    static Check<DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData> check() {
        return (call, request, next) -> {
            if (!request.topics().isEmpty()) {
                return OperationBits.ofDescribedTopics()
                        .apply(
                                call,
                                request,
                                rest ->
                                        NAMED.apply(
                                                call, rest, allowed -> describe(allowed, next)));
            }
            var named = Checks.copy(request);
            call.permissions()
                    .prepare(
                            DESCRIBE,
                            call.image().topics(),
                            topic -> Resource.topic(topic.name()),
                            false);
            for (var topic : call.image().topics()) {
                if (call.might(DESCRIBE, Resource.topic(topic.name()))) {
                    named.topics().add(new TopicRequest().setName(topic.name()));
                }
            }
            return OperationBits.ofDescribedTopics()
                    .apply(call, named, allowed -> describe(allowed, next));
        };
    }

    /// The handler must not receive a request whose topics were all denied: an empty list means all
    /// topics.
    private static CompletableFuture<DescribeTopicPartitionsResponseData> describe(
            DescribeTopicPartitionsRequestData allowed,
            Function<
                            DescribeTopicPartitionsRequestData,
                            CompletableFuture<DescribeTopicPartitionsResponseData>>
                    next) {
        return allowed.topics().isEmpty()
                ? CompletableFuture.completedFuture(new DescribeTopicPartitionsResponseData())
                : next.apply(allowed);
    }
}
