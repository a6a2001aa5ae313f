package io.moldau.broker.guard;

import static io.moldau.broker.guard.Checks.all;
import static io.moldau.broker.guard.Checks.each;
import static io.moldau.broker.guard.Checks.group;
import static io.moldau.broker.guard.Checks.needs;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;

import io.moldau.broker.access.Resource;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;

/// OffsetFetch requires DESCRIBE on each group and on each topic. A request for all offsets of a
/// group returns those of the topics that the client is authorized to describe.
final class OffsetFetchNeeds {
    private OffsetFetchNeeds() {}

    private static final short GROUP_ERROR_VERSION = 2;
    private static final short GROUPS_VERSION = 8;
    private static final long NO_OFFSET = -1;

    private static final Check<OffsetFetchRequestData, OffsetFetchResponseData> ONE_GROUP =
            all(
                    needs(
                            DESCRIBE,
                            group(OffsetFetchRequestData::groupId),
                            OffsetFetchNeeds::refusal),
                    (call, request, next) ->
                            next.apply(request).thenApply(answer -> shown(call, request, answer)));

    private static final Check<OffsetFetchRequestData, OffsetFetchResponseData> GROUPS =
            all(
                    each(
                            DESCRIBE,
                            OffsetFetchRequestData::groups,
                            group(each -> each.groupId()),
                            OffsetFetchResponseData::groups),
                    (call, request, next) ->
                            next.apply(request)
                                    .thenApply(answer -> shownByGroup(call, request, answer)));

    static Check<OffsetFetchRequestData, OffsetFetchResponseData> check() {
        return (call, request, next) ->
                (call.client().apiVersion() < GROUPS_VERSION ? ONE_GROUP : GROUPS)
                        .apply(call, request, next);
    }

    /// Before v2, the response has no group-level error code, so the error is set on each
    /// partition.
    private static OffsetFetchResponseData refusal(
            Call<OffsetFetchRequestData, OffsetFetchResponseData> call,
            OffsetFetchRequestData request,
            Errors error) {
        return call.client().apiVersion() < GROUP_ERROR_VERSION
                ? call.refusal(request, error)
                : new OffsetFetchResponseData().setErrorCode(error.code());
    }

    private static OffsetFetchResponseData shown(
            Call<?, ?> call, OffsetFetchRequestData request, OffsetFetchResponseData answer) {
        var shown = Checks.copy(answer);
        if (request.topics() == null) {
            shown.topics().removeIf(topic -> !call.might(DESCRIBE, Resource.topic(topic.name())));
        } else {
            shown.topics().stream()
                    .filter(topic -> !call.may(DESCRIBE, Resource.topic(topic.name())))
                    .map(OffsetFetchResponseTopic::partitions)
                    .flatMap(List::stream)
                    .forEach(OffsetFetchNeeds::deny);
        }
        return shown;
    }

    private static OffsetFetchResponseData shownByGroup(
            Call<?, ?> call, OffsetFetchRequestData request, OffsetFetchResponseData answer) {
        var shown = Checks.copy(answer);
        for (var group : shown.groups()) {
            boolean all =
                    request.groups().stream()
                            .anyMatch(asked ->
                                    asked.groupId().equals(group.groupId())
                                            && asked.topics() == null);
            if (all) {
                group.topics().removeIf(topic -> !isShown(call, topic));
            } else {
                group.topics().forEach(topic -> authorize(call, topic));
            }
        }
        return shown;
    }

    private static boolean isShown(Call<?, ?> call, OffsetFetchResponseTopics topic) {
        var resource = call.topic(topic.name(), topic.topicId());
        return resource != null && call.might(DESCRIBE, resource);
    }

    /// The handler reads a newer image, in which an id that is unknown here may resolve to a topic.
    private static void authorize(Call<?, ?> call, OffsetFetchResponseTopics topic) {
        var resource =
                Objects.requireNonNullElse(
                        call.topic(topic.name(), topic.topicId()), Resource.NAMELESS_TOPIC);
        if (!call.may(DESCRIBE, resource)) {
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
