package io.moldau.broker.api.group;

import io.moldau.broker.api.Futures;
import io.moldau.broker.api.RequestContext;
import io.moldau.broker.api.RequestFailure;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// `OffsetFetch`, API key 9, versions 1–10.
///
/// The group coordinator responds from memory, after a read barrier confirms that its state is
/// current. Otherwise a node that was paused while another took over could return stale offsets,
/// and consumers would rewind.
///
/// A request that names its partitions also finds [expired offsets][ExpiredPositions].
///
/// - v2: a null topic list means all topics
/// - v5: the leader epoch of the last consumed record (KIP-320)
/// - v6: flexible versions
/// - v7: UNSTABLE_OFFSET_COMMIT for offsets that are pending in an open transaction; the client
///   retries (KIP-447)
/// - v8: batches of groups (KIP-709)
/// - v9: the member id and epoch of the consumer protocol (KIP-848), which are validated first;
///   classic groups ignore them
/// - v10: topic ids replace names (KIP-848)
public record OffsetFetchHandler(
        GroupCoordinator groups, MetadataStore store, LogStartLookup logStarts)
        implements RequestHandler<OffsetFetchRequestData, OffsetFetchResponseData> {
    private static final short GROUPS_VERSION = 8;
    private static final short TOPIC_ID_VERSION = 10;
    private static final long NO_OFFSET = -1;
    private static final int NO_EPOCH = -1;

    @Override
    public CompletableFuture<OffsetFetchResponseData> handle(
            RequestContext context, OffsetFetchRequestData request) {
        return Futures.offloadIfMany(
                context, request.groups().size(), () -> validateAndFetch(context, request));
    }

    private CompletableFuture<OffsetFetchResponseData> validateAndFetch(
            RequestContext context, OffsetFetchRequestData request) {
        var groupsWithMember =
                request.groups().stream()
                        .filter(group -> group.memberId() != null || group.memberEpoch() >= 0)
                        .toList();
        return groupsWithMember.isEmpty()
                ? fetch(context, request)
                : Futures.inOrder(groupsWithMember.stream().map(this::validateMember).toList())
                        .thenCompose(errors ->
                                fetch(context, request)
                                        .thenApply(response ->
                                                withErrors(response, groupsWithMember, errors)));
    }

    /// A fenced member must not resume from offsets that other members have committed since.
    private CompletableFuture<Errors> validateMember(OffsetFetchRequestGroup group) {
        return groups.validateOffsetFetch(group.groupId(), group.memberId(), group.memberEpoch())
                .exceptionally(failure -> RequestFailure.of(key(), failure).error());
    }

    private static OffsetFetchResponseData withErrors(
            OffsetFetchResponseData response,
            List<OffsetFetchRequestGroup> groups,
            List<Errors> errors) {
        var errorsByGroup = new HashMap<String, Errors>();
        for (int i = 0; i < groups.size(); i++) {
            if (errors.get(i) != Errors.NONE) {
                errorsByGroup.put(groups.get(i).groupId(), errors.get(i));
            }
        }
        for (var group : response.groups()) {
            var error = errorsByGroup.get(group.groupId());
            if (error != null) {
                group.setErrorCode(error.code()).setTopics(List.of());
            }
        }
        return response;
    }

    private CompletableFuture<OffsetFetchResponseData> fetch(
            RequestContext context, OffsetFetchRequestData request) {
        var barrier = store.barrier();
        if (barrier.isDone() && !barrier.isCompletedExceptionally()) {
            return readOffsets(context, request);
        }
        // Respond on the event loop, not on the thread that applies metadata. If the barrier fails,
        // NOT_COORDINATOR makes the client rediscover the coordinator.
        return barrier.handle((_, failure) -> failure == null)
                .thenComposeAsync(
                        isCurrent ->
                                isCurrent ? readOffsets(context, request) : notCoordinator(request),
                        context.connection().requestExecutor());
    }

    private CompletableFuture<OffsetFetchResponseData> notCoordinator(
            OffsetFetchRequestData request) {
        return CompletableFuture.completedFuture(
                errorResponse(request, Errors.NOT_COORDINATOR, ""));
    }

    private CompletableFuture<OffsetFetchResponseData> readOffsets(
            RequestContext context, OffsetFetchRequestData request) {
        boolean byId = context.apiVersion() >= TOPIC_ID_VERSION;
        boolean isBatched = context.apiVersion() >= GROUPS_VERSION;
        var expired = new ExpiredPositions();
        var results = new ArrayList<OffsetFetchResponseGroup>();
        for (var group : isBatched ? request.groups() : List.of(toBatchedFormat(request))) {
            results.add(readOffsets(group, byId, unstable(request, group.groupId()), expired));
        }
        return expired.raiseToLogStarts(logStarts)
                .thenApply(_ ->
                        isBatched
                                ? new OffsetFetchResponseData().setGroups(results)
                                : legacyResponse(request, results.getFirst()));
    }

    private static OffsetFetchResponseData legacyResponse(
            OffsetFetchRequestData request, OffsetFetchResponseGroup group) {
        return group.errorCode() == Errors.NONE.code()
                ? new OffsetFetchResponseData().setTopics(toLegacyFormat(group))
                : legacyErrorResponse(request, Errors.forCode(group.errorCode()));
    }

    private Set<PartitionId> unstable(OffsetFetchRequestData request, String group) {
        return request.requireStable()
                ? store.image().transactions().unstablePartitions(group)
                : Set.of();
    }

    private OffsetFetchResponseGroup readOffsets(
            OffsetFetchRequestGroup group,
            boolean byId,
            Set<PartitionId> unstable,
            ExpiredPositions expired) {
        var result = new OffsetFetchResponseGroup().setGroupId(group.groupId());
        if (!groups.coordinates(group.groupId())) {
            return result.setErrorCode(Errors.NOT_COORDINATOR.code());
        }
        if (group.topics() == null) {
            return result.setTopics(allOffsets(group.groupId(), unstable));
        }
        for (var topic : group.topics()) {
            result.topics().add(topicOffsets(result, topic, byId, unstable, expired));
        }
        return result;
    }

    /// Monitoring tools send this request for each listed group, and would report a growing lag for
    /// an expired offset. So those are returned only for a group that has no others.
    private List<OffsetFetchResponseTopics> allOffsets(String group, Set<PartitionId> unstable) {
        Map<String, OffsetFetchResponseTopics> topics = new LinkedHashMap<>();
        var offsets = store.offsets();
        var all = (offsets.contains(group) ? offsets : offsets.withExpired()).all(group);
        all.forEach((partition, offset) -> {
            if (offset.wasCommitted()) {
                topics.computeIfAbsent(
                                partition.topic(),
                                name ->
                                        new OffsetFetchResponseTopics()
                                                .setName(name)
                                                .setTopicId(offset.topicId()))
                        .partitions()
                        .add(committed(partition.partition(), offset.topicId(), offset, unstable));
            }
        });
        return new ArrayList<>(topics.values());
    }

    private OffsetFetchResponseTopics topicOffsets(
            OffsetFetchResponseGroup group,
            OffsetFetchRequestTopics topic,
            boolean byId,
            Set<PartitionId> unstable,
            ExpiredPositions expired) {
        var offsets = store.offsets().withExpired();
        var image = store.image();
        var found = byId ? image.topic(topic.topicId()) : image.topic(topic.name());
        var name = byId ? (found == null ? null : found.name()) : topic.name();
        var partitions =
                new ArrayList<OffsetFetchResponsePartitions>(topic.partitionIndexes().size());
        for (int partition : topic.partitionIndexes()) {
            if (name == null) {
                partitions.add(noOffset(partition).setErrorCode(Errors.UNKNOWN_TOPIC_ID.code()));
                continue;
            }
            var offset = offsets.get(group.groupId(), name, partition);
            var topicId = found == null ? Uuid.ZERO_UUID : found.id();
            var result = committed(partition, topicId, offset, unstable);
            if (offset != null && offset.isExpired()) {
                expired.add(group, new TopicPartition(name, partition), result);
            }
            partitions.add(result);
        }
        return new OffsetFetchResponseTopics()
                .setName(topic.name())
                .setTopicId(topic.topicId() == null ? Uuid.ZERO_UUID : topic.topicId())
                .setPartitions(partitions);
    }

    private static OffsetFetchResponsePartitions committed(
            int partition,
            Uuid topicId,
            @Nullable OffsetAndMetadata offset,
            Set<PartitionId> unstable) {
        if (!unstable.isEmpty() && unstable.contains(new PartitionId(topicId, partition))) {
            return noOffset(partition).setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code());
        }
        if (offset == null) {
            return noOffset(partition);
        }
        return new OffsetFetchResponsePartitions()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset.offset())
                .setCommittedLeaderEpoch(offset.leaderEpoch())
                .setMetadata(offset.metadata());
    }

    private static OffsetFetchResponsePartitions noOffset(int partition) {
        return new OffsetFetchResponsePartitions()
                .setPartitionIndex(partition)
                .setCommittedOffset(NO_OFFSET)
                .setCommittedLeaderEpoch(NO_EPOCH)
                .setMetadata("");
    }

    private static OffsetFetchRequestGroup toBatchedFormat(OffsetFetchRequestData request) {
        var group = new OffsetFetchRequestGroup().setGroupId(request.groupId());
        return group.setTopics(
                request.topics() == null
                        ? null
                        : request.topics().stream()
                                .map(topic ->
                                        new OffsetFetchRequestTopics()
                                                .setName(topic.name())
                                                .setPartitionIndexes(topic.partitionIndexes()))
                                .toList());
    }

    private static List<OffsetFetchResponseTopic> toLegacyFormat(OffsetFetchResponseGroup group) {
        return group.topics().stream()
                .map(topic ->
                        new OffsetFetchResponseTopic()
                                .setName(topic.name())
                                .setPartitions(
                                        topic.partitions().stream()
                                                .map(OffsetFetchHandler::toLegacyFormat)
                                                .toList()))
                .toList();
    }

    private static OffsetFetchResponsePartition toLegacyFormat(OffsetFetchResponsePartitions from) {
        return new OffsetFetchResponsePartition()
                .setPartitionIndex(from.partitionIndex())
                .setCommittedOffset(from.committedOffset())
                .setCommittedLeaderEpoch(from.committedLeaderEpoch())
                .setMetadata(from.metadata())
                .setErrorCode(from.errorCode());
    }

    @Override
    public OffsetFetchResponseData errorResponse(
            OffsetFetchRequestData request, Errors error, String message) {
        if (request.groups().isEmpty()) {
            return legacyErrorResponse(request, error);
        }
        var response = new OffsetFetchResponseData();
        request.groups()
                .forEach(group ->
                        response.groups()
                                .add(
                                        new OffsetFetchResponseGroup()
                                                .setGroupId(group.groupId())
                                                .setErrorCode(error.code())));
        return response;
    }

    /// v1 has no top-level error code, so the error is also set on each partition.
    private static OffsetFetchResponseData legacyErrorResponse(
            OffsetFetchRequestData request, Errors error) {
        var group = toBatchedFormat(request);
        var response = new OffsetFetchResponseData().setErrorCode(error.code());
        if (group.topics() != null) {
            for (var topic : group.topics()) {
                var partitions =
                        topic.partitionIndexes().stream()
                                .map(p -> toLegacyFormat(noOffset(p).setErrorCode(error.code())))
                                .toList();
                response.topics()
                        .add(
                                new OffsetFetchResponseTopic()
                                        .setName(topic.name())
                                        .setPartitions(partitions));
            }
        }
        return response;
    }
}
