package io.moldau.broker.admin.operation;

import io.moldau.broker.admin.model.GroupModel.OffsetChange;
import io.moldau.broker.admin.model.GroupModel.OffsetSnapshot;
import io.moldau.broker.admin.model.GroupModel.PartitionOffset;
import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.broker.admin.route.ApiException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// New offsets for a group. They are limited to the range of each log.
///
/// @param changes ordered by topic and partition
/// @param offline the selected partitions that have no leader, and so are not in the plan
@NullMarked
public record ResetPlan(
        Group group, List<OffsetChange> changes, NavigableSet<TopicPartition> offline) {
    private static final int OFFSET_COMMIT_VERSION = 9;

    /// @param offsets the committed offsets, or the start offsets of a share group; -1 for a share
    ///   partition that has none yet
    public record Group(String id, boolean isShareGroup, Map<TopicPartition, Long> offsets) {}

    /// @param selected empty for the partitions that the group has offsets for
    public static ResetPlan create(
            ManagedCluster cluster,
            Group group,
            Collection<TopicPartition> selected,
            OffsetTarget target) {
        var partitions = selected.isEmpty() ? group.offsets().keySet() : selected;
        if (target instanceof OffsetTarget.Shift(var delta) && delta != 0) {
            // It would start at the end of the log, and so pass the unread records.
            for (var partition : partitions) {
                if (group.offsets().getOrDefault(partition, -1L) < 0) {
                    throw ApiException.invalid(
                            "Cannot shift the offset of %s: the group has not committed one."
                                    .formatted(partition));
                }
            }
        }
        var resolved =
                LogPositions.resolve(
                        new ClusterRequests(cluster), partitions, target, group.offsets());
        return of(cluster, group, resolved);
    }

    /// Returns to the offsets that the group had at a time. Omits the partitions that it had no
    /// offset for, or that no longer exist.
    ///
    /// @param selected empty for all partitions
    /// @param history oldest first
    public static ResetPlan fromHistory(
            ManagedCluster cluster,
            Group group,
            Collection<TopicPartition> selected,
            List<OffsetSnapshot> history,
            long atMs) {
        var earlier = new HashMap<TopicPartition, Long>();
        var offsets = snapshotAt(history, atMs).offsets();
        if (selected.isEmpty()) {
            cluster.prefetchTopics(offsets.stream().map(PartitionOffset::topic).toList());
        }
        for (var each : offsets) {
            var partition = new TopicPartition(each.topic(), each.partition());
            var topic =
                    selected.isEmpty() || selected.contains(partition)
                            ? cluster.topic(each.topic())
                            : null;
            if (topic != null && topic.has(each.partition())) {
                earlier.put(partition, each.offset());
            }
        }
        var resolved =
                LogPositions.resolve(
                        new ClusterRequests(cluster),
                        earlier.keySet(),
                        new OffsetTarget.Shift(0),
                        earlier);
        return of(cluster, group, resolved);
    }

    static OffsetSnapshot snapshotAt(List<OffsetSnapshot> history, long atMs) {
        return history.reversed().stream()
                .filter(snapshot -> snapshot.atMs() <= atMs)
                .findFirst()
                .orElseThrow(() ->
                        ApiException.invalid(
                                history.isEmpty()
                                        ? "There is no offset history for this group."
                                        : "The group's offset history does not reach back to that time; the oldest entry is history@%s."
                                                .formatted(
                                                        Instant.ofEpochMilli(
                                                                history.getFirst().atMs()))));
    }

    /// Returns the plan that a preview has shown, without the partitions that are already at their
    /// new offset. Executing a preview again therefore changes nothing.
    ///
    /// @throws ApiException if a topic or an offset is no longer that of the preview, or a new
    ///   offset is outside of its log
    public static ResetPlan fromPreview(
            ManagedCluster cluster, Group group, List<OffsetChange> previewed) {
        var requests = new ClusterRequests(cluster);
        var pending = new HashMap<TopicPartition, Long>();
        var topics = new HashSet<List<String>>();
        for (var change : previewed) {
            if (topics.add(List.of(change.topic(), change.topicId()))) {
                ShownTopic.require(cluster, change.topic(), change.topicId());
            }
            var partition = new TopicPartition(change.topic(), change.partition());
            long current = group.offsets().getOrDefault(partition, -1L);
            if (current == Objects.requireNonNullElse(change.before(), -1L)) {
                pending.put(partition, change.after());
            } else if (current != change.after()) {
                throw ApiException.changedSinceShown(
                        "The group's offset of %s has changed since the preview."
                                .formatted(partition));
            }
        }
        var resolved =
                LogPositions.resolve(
                        requests, pending.keySet(), new OffsetTarget.Shift(0), pending);
        resolved.positions()
                .forEach((partition, position) -> {
                    if (!Objects.equals(pending.get(partition), position.offset())) {
                        throw ApiException.changedSinceShown(
                                "%s no longer has offset %s."
                                        .formatted(partition, pending.get(partition)));
                    }
                });
        return of(cluster, group, resolved);
    }

    private static ResetPlan of(ManagedCluster cluster, Group group, LogPositions resolved) {
        var requests = new ClusterRequests(cluster);
        var ids = new HashMap<String, String>();
        var changes = new ArrayList<OffsetChange>();
        resolved.positions()
                .forEach((partition, position) -> {
                    long before = group.offsets().getOrDefault(partition, -1L);
                    changes.add(
                            new OffsetChange(
                                    partition.topic(),
                                    partition.partition(),
                                    before < 0 ? null : before,
                                    position.offset(),
                                    position.end(),
                                    ids.computeIfAbsent(
                                            partition.topic(),
                                            name -> requests.topic(name).id().toString())));
                });
        return new ResetPlan(group, changes, resolved.offline());
    }

    /// Stores the offsets. A reset of only some of the selected partitions must be the user's
    /// choice, so it fails if one is offline.
    public void execute(ManagedCluster cluster) {
        if (!offline.isEmpty()) {
            throw ClusterRequests.noLeader(offline.first());
        }
        if (changes.isEmpty()) {
            return;
        }
        var byTopic = changes.stream().collect(Collectors.groupingBy(OffsetChange::topic));
        var _ =
                new ClusterRequests(cluster)
                        .toCoordinator(
                                group.id(),
                                coordinator ->
                                        group.isShareGroup()
                                                ? alterStartOffsets(cluster, coordinator, byTopic)
                                                : commit(cluster, coordinator, byTopic));
    }

    private ApiMessage commit(
            ManagedCluster cluster, int coordinator, Map<String, List<OffsetChange>> byTopic) {
        var commit = new OffsetCommitRequestData().setGroupId(group.id());
        byTopic.forEach((name, ofTopic) -> {
            var topic = new OffsetCommitRequestTopic().setName(name);
            for (var change : ofTopic) {
                var partition =
                        new OffsetCommitRequestPartition()
                                .setPartitionIndex(change.partition())
                                .setCommittedOffset(change.after());
                topic.partitions().add(partition);
            }
            commit.topics().add(topic);
        });
        var response =
                cluster.send(
                        coordinator, commit, OFFSET_COMMIT_VERSION, OffsetCommitResponseData.class);
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                check(partition.errorCode(), null);
            }
        }
        return response;
    }

    private ApiMessage alterStartOffsets(
            ManagedCluster cluster, int coordinator, Map<String, List<OffsetChange>> byTopic) {
        var alter = new AlterShareGroupOffsetsRequestData().setGroupId(group.id());
        byTopic.forEach((name, ofTopic) -> {
            var topic = new AlterShareGroupOffsetsRequestTopic().setTopicName(name);
            for (var change : ofTopic) {
                var partition =
                        new AlterShareGroupOffsetsRequestPartition()
                                .setPartitionIndex(change.partition())
                                .setStartOffset(change.after());
                topic.partitions().add(partition);
            }
            alter.topics().add(topic);
        });
        var response =
                cluster.send(coordinator, alter, 0, AlterShareGroupOffsetsResponseData.class);
        check(response.errorCode(), response.errorMessage());
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                check(partition.errorCode(), partition.errorMessage());
            }
        }
        return response;
    }

    private void check(short errorCode, @Nullable String message) {
        var error = Errors.forCode(errorCode);
        if (error == Errors.UNKNOWN_MEMBER_ID
                || error == Errors.REBALANCE_IN_PROGRESS
                || error == Errors.NON_EMPTY_GROUP) {
            throw ApiException.of(
                    Errors.NON_EMPTY_GROUP,
                    "Group %s has active members; stop them first.".formatted(group.id()));
        }
        ApiException.check(errorCode, message);
    }
}
