package io.moldau.broker.api.authz;

import static io.moldau.broker.api.authz.AuthorizationChecks.requireForEach;
import static io.moldau.broker.api.authz.AuthorizationChecks.topic;
import static org.apache.kafka.common.acl.AclOperation.DELETE;

import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;

/// DeleteTopics requires DELETE on each topic, which is identified by name or, since v6, by id.
final class DeleteTopicsAuthorization {
    private DeleteTopicsAuthorization() {}

    private static final short TOPIC_ID_VERSION = 6;

    private static final AuthorizationCheck<DeleteTopicsRequestData, DeleteTopicsResponseData>
            BY_NAME =
                    requireForEach(
                            DELETE,
                            DeleteTopicsRequestData::topicNames,
                            topic(name -> name),
                            DeleteTopicsResponseData::responses);
    private static final AuthorizationCheck<DeleteTopicsRequestData, DeleteTopicsResponseData>
            BY_NAME_OR_ID =
                    requireForEach(
                            DELETE,
                            DeleteTopicsRequestData::topics,
                            topic(each -> each.name(), each -> each.topicId()),
                            DeleteTopicsResponseData::responses);

    static AuthorizationCheck<DeleteTopicsRequestData, DeleteTopicsResponseData> check() {
        return (context, request, next) ->
                (context.client().apiVersion() < TOPIC_ID_VERSION ? BY_NAME : BY_NAME_OR_ID)
                        .apply(context, request, next);
    }
}
