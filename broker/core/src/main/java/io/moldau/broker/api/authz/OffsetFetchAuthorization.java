package io.moldau.broker.api.authz;

import static io.moldau.broker.api.authz.AuthorizationChecks.all;
import static io.moldau.broker.api.authz.AuthorizationChecks.group;
import static io.moldau.broker.api.authz.AuthorizationChecks.require;
import static io.moldau.broker.api.authz.AuthorizationChecks.requireForEach;
import static io.moldau.broker.api.authz.AuthorizationChecks.topic;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.api.authz.AuthorizationChecks.ResourceResolver;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;

/// OffsetFetch requires DESCRIBE on each group and on each topic. A request for all offsets of a
/// group returns those of the topics that the client is authorized to describe.
final class OffsetFetchAuthorization {
    private OffsetFetchAuthorization() {}

    private static final short GROUP_ERROR_VERSION = 2;
    private static final short BATCHED_VERSION = 8;
    private static final short TOPIC_ID_VERSION = 10;
    private static final long NO_OFFSET = -1;

    private static final ResourceResolver<OffsetFetchResponseTopics> TOPIC =
            topic(each -> each.name(), each -> each.topicId(), TOPIC_ID_VERSION);

    private static final AuthorizationCheck<OffsetFetchRequestData, OffsetFetchResponseData>
            SINGLE_GROUP =
                    all(
                            require(
                                    DESCRIBE,
                                    group(OffsetFetchRequestData::groupId),
                                    OffsetFetchAuthorization::errorResponse),
                            (context, request, next) ->
                                    next.apply(request)
                                            .thenApply(response ->
                                                    authorizeTopics(context, request, response)));

    private static final AuthorizationCheck<OffsetFetchRequestData, OffsetFetchResponseData>
            BATCHED =
                    all(
                            requireForEach(
                                    DESCRIBE,
                                    OffsetFetchRequestData::groups,
                                    group(each -> each.groupId()),
                                    OffsetFetchResponseData::groups),
                            (context, request, next) ->
                                    next.apply(request)
                                            .thenApply(response ->
                                                    authorizeTopicsByGroup(
                                                            context, request, response)));

    static AuthorizationCheck<OffsetFetchRequestData, OffsetFetchResponseData> check() {
        return (context, request, next) ->
                (context.client().apiVersion() < BATCHED_VERSION ? SINGLE_GROUP : BATCHED)
                        .apply(context, request, next);
    }

    /// Before v2, the response has no group-level error code, so the error is set on each
    /// partition.
    private static OffsetFetchResponseData errorResponse(
            AuthorizationContext<OffsetFetchRequestData, OffsetFetchResponseData> context,
            OffsetFetchRequestData request,
            Errors error) {
        return context.client().apiVersion() < GROUP_ERROR_VERSION
                ? context.errorResponse(request, error)
                : new OffsetFetchResponseData().setErrorCode(error.code());
    }

    private static OffsetFetchResponseData authorizeTopics(
            AuthorizationContext<?, ?> context,
            OffsetFetchRequestData request,
            OffsetFetchResponseData response) {
        var filtered = AuthorizationChecks.copy(response);
        if (request.topics() == null) {
            filtered.topics()
                    .removeIf(topic ->
                            !context.authorizeSilently(DESCRIBE, Resource.topic(topic.name())));
        } else {
            filtered.topics().stream()
                    .filter(topic -> !context.authorize(DESCRIBE, Resource.topic(topic.name())))
                    .map(OffsetFetchResponseTopic::partitions)
                    .flatMap(List::stream)
                    .forEach(OffsetFetchAuthorization::deny);
        }
        return filtered;
    }

    private static OffsetFetchResponseData authorizeTopicsByGroup(
            AuthorizationContext<?, ?> context,
            OffsetFetchRequestData request,
            OffsetFetchResponseData response) {
        var filtered = AuthorizationChecks.copy(response);
        var withAllTopics =
                request.groups().stream()
                        .filter(group -> group.topics() == null)
                        .map(group -> group.groupId())
                        .collect(Collectors.toSet());
        for (var group : filtered.groups()) {
            if (withAllTopics.contains(group.groupId())) {
                group.topics().removeIf(topic -> !isVisible(context, topic));
            } else {
                group.topics().forEach(topic -> authorize(context, topic));
            }
        }
        return filtered;
    }

    private static boolean isVisible(
            AuthorizationContext<?, ?> context, OffsetFetchResponseTopics topic) {
        var resource = context.topic(topic.name(), topic.topicId());
        return resource != null && context.authorizeSilently(DESCRIBE, resource);
    }

    /// The handler reads a newer image, in which an id that is unknown here may resolve to a topic.
    private static void authorize(
            AuthorizationContext<?, ?> context, OffsetFetchResponseTopics topic) {
        var resource = Objects.requireNonNull(TOPIC.resolve(context, topic));
        if (!context.authorize(DESCRIBE, resource)) {
            topic.partitions().forEach(partition -> deny(partition, resource.error()));
        }
    }

    private static void deny(OffsetFetchResponsePartition partition) {
        partition
                .setCommittedOffset(NO_OFFSET)
                .setCommittedLeaderEpoch(-1)
                .setMetadata("")
                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }

    private static void deny(OffsetFetchResponsePartitions partition, Errors error) {
        partition
                .setCommittedOffset(NO_OFFSET)
                .setCommittedLeaderEpoch(-1)
                .setMetadata("")
                .setErrorCode(error.code());
    }
}
