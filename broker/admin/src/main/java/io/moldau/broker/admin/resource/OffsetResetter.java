package io.moldau.broker.admin.resource;

import io.moldau.broker.access.Resource;
import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LogOffsets;
import io.moldau.broker.admin.model.GroupModel.OffsetChange;
import io.moldau.broker.admin.model.GroupModel.OffsetReset;
import io.moldau.broker.admin.model.GroupModel.ResetOffsetsRequest;
import io.moldau.broker.admin.model.GroupModel.ResetTarget;
import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.broker.admin.route.ApiException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Computes and commits new offsets for a group. They are limited to the range of each log.
final class OffsetResetter {
    private OffsetResetter() {}

    static OffsetReset reset(ApiCall call, ResetOffsetsRequest request) {
        if (!StoredGroups.exists(call, request.group())) {
            throw StoredGroups.notFound(request.group());
        }
        var changes = plan(call, request);
        if (request.execute()) {
            // A request with a denied topic would still change the offsets of the others.
            for (var topic : changes.stream().map(OffsetChange::topic).distinct().toList()) {
                call.authorize(AclOperation.READ, Resource.topic(topic), ApiKeys.OFFSET_COMMIT);
            }
            var byTopic = changes.stream().collect(Collectors.groupingBy(OffsetChange::topic));
            if (StoredGroups.type(call, request.group()).equals(StoredGroups.SHARE)) {
                alterStartOffsets(call, request.group(), byTopic);
            } else {
                commit(call, request.group(), byTopic);
            }
            call.cluster().catchUp();
        }
        return new OffsetReset(request.execute(), changes);
    }

    private static List<OffsetChange> plan(ApiCall call, ResetOffsetsRequest request) {
        var current = StoredGroups.offsets(call, request.group());
        var partitions =
                new ArrayList<>(request.topic() == null ? current.keySet() : select(call, request));
        var history = request.to() == ResetTarget.HISTORY ? historyAt(call, request) : null;
        if (history != null) {
            partitions.retainAll(history.keySet());
        }
        if (partitions.isEmpty()) {
            throw ApiException.invalid("The group has no offsets to reset. Select a topic.");
        }
        partitions.sort(
                Comparator.comparing(TopicPartition::topic)
                        .thenComparingInt(TopicPartition::partition));
        current.values().removeIf(offset -> offset < 0);
        var byTime =
                request.to() == ResetTarget.TIME
                        ? LogOffsets.since(call, partitions, request.timestampMs())
                        : null;
        var starts = LogOffsets.starts(call, partitions);
        var ends = LogOffsets.ends(call, partitions);
        var changes = new ArrayList<OffsetChange>();
        for (var partition : partitions) {
            long start = starts.get(partition);
            long end = Math.max(start, ends.get(partition));
            var target = targetOf(request, history == null ? null : history.get(partition));
            var atTime = byTime == null ? null : byTime.get(partition);
            var before = current.get(partition);
            long after = target.resolve(start, end, before, atTime);
            changes.add(
                    new OffsetChange(partition.topic(), partition.partition(), before, after, end));
        }
        return changes;
    }

    private static OffsetTarget targetOf(ResetOffsetsRequest request, @Nullable Long inHistory) {
        return switch (request.to()) {
            case EARLIEST -> new OffsetTarget.Earliest();
            case LATEST -> new OffsetTarget.Latest();
            case OFFSET -> new OffsetTarget.At(ApiException.required(request.offset(), "offset"));
            case SHIFT -> new OffsetTarget.Shift(ApiException.required(request.offset(), "offset"));
            case TIME -> new OffsetTarget.Since(request.timestampMs());
            case HISTORY -> new OffsetTarget.At(inHistory);
        };
    }

    private static List<TopicPartition> select(ApiCall call, ResetOffsetsRequest request) {
        call.authorize(
                AclOperation.DESCRIBE, Resource.topic(request.topic()), ApiKeys.LIST_OFFSETS);
        var topic = call.topic(request.topic());
        request.partitions().forEach(partition -> call.leader(topic.name(), partition));
        var selected = Set.copyOf(request.partitions());
        return call.partitions(topic.name()).stream()
                .filter(partition -> selected.isEmpty() || selected.contains(partition.partition()))
                .toList();
    }

    private static Map<TopicPartition, Long> historyAt(ApiCall call, ResetOffsetsRequest request) {
        long atMs = ApiException.required(request.timestampMs(), "timestampMs");
        for (var snapshot : GroupResource.history(call, request.group()).reversed()) {
            if (snapshot.atMs() <= atMs) {
                var offsets = new HashMap<TopicPartition, Long>();
                for (var each : snapshot.offsets()) {
                    offsets.put(new TopicPartition(each.topic(), each.partition()), each.offset());
                }
                return offsets;
            }
        }
        throw ApiException.invalid("The group's offset history does not reach back to that time.");
    }

    private static void commit(
            ApiCall call, String group, Map<String, List<OffsetChange>> byTopic) {
        var commit = new OffsetCommitRequestData().setGroupId(group);
        byTopic.forEach((name, changes) -> {
            var topic = new OffsetCommitRequestTopic().setName(name);
            for (var change : changes) {
                var partition =
                        new OffsetCommitRequestPartition()
                                .setPartitionIndex(change.partition())
                                .setCommittedOffset(change.after());
                topic.partitions().add(partition);
            }
            commit.topics().add(topic);
        });
        int coordinator = StoredGroups.requireCoordinator(call, group);
        var response = call.send(coordinator, commit, 9, OffsetCommitResponseData.class);
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                check(group, partition.errorCode(), null);
            }
        }
    }

    private static void alterStartOffsets(
            ApiCall call, String group, Map<String, List<OffsetChange>> byTopic) {
        var alter = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        byTopic.forEach((name, changes) -> {
            var topic = new AlterShareGroupOffsetsRequestTopic().setTopicName(name);
            for (var change : changes) {
                var partition =
                        new AlterShareGroupOffsetsRequestPartition()
                                .setPartitionIndex(change.partition())
                                .setStartOffset(change.after());
                topic.partitions().add(partition);
            }
            alter.topics().add(topic);
        });
        int coordinator = StoredGroups.requireCoordinator(call, group);
        var response = call.send(coordinator, alter, 0, AlterShareGroupOffsetsResponseData.class);
        check(group, response.errorCode(), response.errorMessage());
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                check(group, partition.errorCode(), partition.errorMessage());
            }
        }
    }

    private static void check(String group, short errorCode, @Nullable String message) {
        var error = Errors.forCode(errorCode);
        if (error == Errors.UNKNOWN_MEMBER_ID
                || error == Errors.REBALANCE_IN_PROGRESS
                || error == Errors.NON_EMPTY_GROUP) {
            throw ApiException.of(
                    Errors.NON_EMPTY_GROUP,
                    "Group %s has members. Stop them before resetting its offsets."
                            .formatted(group));
        }
        ApiException.check(errorCode, message);
    }
}
