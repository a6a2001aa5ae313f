package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.each;
import static io.moldau.broker.guard.Checks.topic;
import static org.apache.kafka.common.acl.AclOperation.DELETE;

import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;

/// DeleteTopics requires DELETE on each topic, which is identified by name or, since v6, by id.
final class DeleteTopicsNeeds {
    private DeleteTopicsNeeds() {}

    private static final short STATES_VERSION = 6;

    private static final Check<DeleteTopicsRequestData, DeleteTopicsResponseData> NAMES =
            each(
                    DELETE,
                    DeleteTopicsRequestData::topicNames,
                    topic(name -> name),
                    DeleteTopicsResponseData::responses);
    private static final Check<DeleteTopicsRequestData, DeleteTopicsResponseData> STATES =
            each(
                    DELETE,
                    DeleteTopicsRequestData::topics,
                    topic(each -> each.name(), each -> each.topicId()),
                    DeleteTopicsResponseData::responses);

    static Check<DeleteTopicsRequestData, DeleteTopicsResponseData> check() {
        return (call, request, next) ->
                (call.client().apiVersion() < STATES_VERSION ? NAMES : STATES)
                        .apply(call, request, next);
    }
}
