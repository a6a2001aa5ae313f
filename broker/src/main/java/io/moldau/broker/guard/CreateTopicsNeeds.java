package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.all;
import static io.moldau.broker.guard.Checks.each;
import static io.moldau.broker.guard.Checks.topic;
import static io.moldau.broker.guard.Checks.unless;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;

import io.moldau.broker.access.Resource;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;

/// CreateTopics requires CREATE on the cluster or on each topic. The response includes a new
/// topic's configs only if the client is allowed DESCRIBE_CONFIGS on that topic.
final class CreateTopicsNeeds {
    private CreateTopicsNeeds() {}

    static Check<CreateTopicsRequestData, CreateTopicsResponseData> check() {
        return all(
                each(
                        CREATE,
                        CreateTopicsRequestData::topics,
                        unless(CREATE, topic(each -> each.name())),
                        CreateTopicsResponseData::topics),
                (call, request, next) ->
                        next.apply(request)
                                .thenApply(answer -> {
                                    answer.topics().stream()
                                            .filter(topic ->
                                                    topic.errorCode() == Errors.NONE.code())
                                            .filter(topic ->
                                                    !call.might(
                                                            DESCRIBE_CONFIGS,
                                                            Resource.topic(topic.name())))
                                            .forEach(CreateTopicsNeeds::hideSettings);
                                    return answer;
                                }));
    }

    private static void hideSettings(CreatableTopicResult topic) {
        topic.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                .setNumPartitions(-1)
                .setReplicationFactor((short) -1)
                .setConfigs(null);
    }
}
