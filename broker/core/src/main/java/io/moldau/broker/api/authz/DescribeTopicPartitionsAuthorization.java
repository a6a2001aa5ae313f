package io.moldau.broker.api.authz;

import static io.moldau.broker.api.authz.AuthorizationChecks.requireForEach;
import static io.moldau.broker.api.authz.AuthorizationChecks.topic;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;

import io.moldau.broker.access.Resource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;

/// DescribeTopicPartitions requires DESCRIBE on each topic. A request for all topics returns those
/// that the client is authorized to describe, and the cursor never refers to any other topic.
final class DescribeTopicPartitionsAuthorization {
    private DescribeTopicPartitionsAuthorization() {}

    private static final AuthorizationCheck<
                    DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData>
            REQUESTED_TOPICS =
                    requireForEach(
                            DESCRIBE,
                            DescribeTopicPartitionsRequestData::topics,
                            topic(each -> each.name()),
                            DescribeTopicPartitionsResponseData::topics);

    static AuthorizationCheck<
                    DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData>
            check() {
        return (context, request, next) -> {
            if (!request.topics().isEmpty()) {
                return AuthorizedOperationsFilter.ofDescribedTopics()
                        .apply(
                                context,
                                request,
                                forwarded ->
                                        REQUESTED_TOPICS.apply(
                                                context,
                                                forwarded,
                                                allowed -> describe(allowed, next)));
            }
            var explicitRequest = AuthorizationChecks.copy(request);
            context.permissions()
                    .prepare(
                            DESCRIBE,
                            context.image().topics(),
                            topic -> Resource.topic(topic.name()),
                            false);
            for (var topic : context.image().topics()) {
                if (context.authorizeSilently(DESCRIBE, Resource.topic(topic.name()))) {
                    explicitRequest.topics().add(new TopicRequest().setName(topic.name()));
                }
            }
            return AuthorizedOperationsFilter.ofDescribedTopics()
                    .apply(context, explicitRequest, allowed -> describe(allowed, next));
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
