package io.moldau.broker.admin.model;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Groups of all types. Topics that the user may not describe are omitted, also from the lag.
public final class GroupModel {
    private GroupModel() {}

    /// @param type `classic`, `consumer`, `share` or `streams`
    /// @param state such as `Stable` or `Empty`
    /// @param topic selects the groups with offsets for this topic, and limits the lag to it
    public record GroupsRequest(
            PageQuery page,
            @Nullable String type,
            @Nullable String state,
            @Nullable String topic) {}

    public record GroupRequest(String group) {}

    /// @param offsetsDigest that of the [GroupDetail] that the user has seen; null for any offsets
    public record DeleteGroupRequest(String group, @Nullable String offsetsDigest) {}

    public record GroupListRequest(String group, PageQuery page) {}

    /// @param state `Unknown` if the coordinator is unavailable
    /// @param topics the number of topics for which the group has offsets
    /// @param lagRecords null unless the lag of all partitions with an offset is known. It includes
    ///   the assigned partitions without one.
    /// @param lagSeconds the age of the oldest unread record; null for a share group
    /// @param progress `stuck`, `no_member`, `behind` or `catching_up` if records have been unread
    ///   for 70 s; `no_commit` if the group has consumers and no offset
    public record GroupSummary(
            String id,
            String type,
            String state,
            @Nullable Integer coordinator,
            @Nullable Integer members,
            int topics,
            @Exact @Nullable Long lagRecords,
            @Nullable Double lagSeconds,
            @Nullable String progress) {
        public static final String STUCK = "stuck";
        public static final String NO_MEMBER = "no_member";
        public static final String NO_COMMIT = "no_commit";
        public static final String BEHIND = "behind";
        public static final String CATCHING_UP = "catching_up";
    }

    /// @param protocolType such as `consumer` or `connect`
    /// @param expiringOffsets the number of offsets that expire within a day
    /// @param offsetsExpireInMs the time until the first of them expires
    /// @param offsetsDigest changes with the group's offsets
    public record GroupDetail(
            GroupSummary summary,
            @Nullable String protocolType,
            @Nullable String assignor,
            List<GroupMember> members,
            int expiringOffsets,
            @Nullable Long offsetsExpireInMs,
            @Nullable String offsetsDigest) {}

    /// @param assignment for a streams group, the source partitions of the active tasks
    public record GroupMember(
            String memberId,
            @Nullable String instanceId,
            String clientId,
            String host,
            List<AssignedPartitions> assignment) {}

    public record AssignedPartitions(String topic, List<Integer> partitions) {}

    /// @param offset the committed offset, or the start offset of a share partition
    /// @param endOffset the high watermark; null for a share group
    /// @param share set for a share group
    /// @param progress as in [GroupSummary], but `stuck` instead of `no_member`
    public record GroupOffset(
            String topic,
            int partition,
            @Exact long offset,
            @Exact @Nullable Long endOffset,
            @Exact @Nullable Long lagRecords,
            @Nullable Double lagSeconds,
            @Nullable Long committedAtMs,
            @Nullable ShareProgress share,
            @Nullable String progress) {}

    /// The records in flight of a share partition. The components named `oldest…` describe the
    /// record at the start offset, if it has been delivered.
    ///
    /// @param stalledMs how long the lock limit has prevented all deliveries
    /// @param oldestState `acquired`, `available` or `archiving`
    public record ShareProgress(
            long acquired,
            long awaitingRedelivery,
            long awaitingDeadLetter,
            long stalledMs,
            @Nullable String oldestState,
            int oldestDeliveryCount,
            @Nullable String oldestMember,
            long oldestRemainingMs,
            @Nullable String deadLetterError) {}

    /// @param node the coordinator that recorded it
    /// @param pausedMs how long all members waited for each other
    /// @param moved the first few of the `movedCount` partitions or tasks
    /// @param moreCauses the number of causes that are not listed
    public record Rebalance(
            int node,
            long atMs,
            int epoch,
            int members,
            long pausedMs,
            int movedCount,
            List<String> moved,
            List<RebalanceCause> causes,
            int moreCauses) {}

    /// @param type such as `joined`, `left`, `timed_out` or `stopped_polling`
    /// @param member empty if no member caused it; likewise `client`
    /// @param advice empty if no setting can help
    public record RebalanceCause(
            String type, String member, String client, String reason, String advice) {
        /// The types that have another name as a stored reason and in the column `kind`.
        public static final Map<String, String> KINDS_BY_TYPE =
                Map.of(
                        "rejoined",
                        "came_back",
                        "rejoin_requested",
                        "called_back",
                        "timed_out",
                        "silent");

        public static String typeOf(String kind) {
            return KINDS_BY_TYPE.keySet().stream()
                    .filter(type -> KINDS_BY_TYPE.get(type).equals(kind))
                    .findFirst()
                    .orElse(kind);
        }
    }

    /// @param expiresInMs the time until the first of the offsets expires
    public record OffsetExpiry(String group, long offsets, long expiresInMs) {}

    /// The committed offsets of a group at an earlier time.
    public record OffsetSnapshot(long atMs, List<PartitionOffset> offsets) {}

    public record PartitionOffset(String topic, int partition, @Exact long offset) {}

    /// `TIME` is the first record at or after a time, and `HISTORY` is the latest [OffsetSnapshot]
    /// at or before it.
    public enum ResetTarget {
        EARLIEST,
        LATEST,
        OFFSET,
        SHIFT,
        TIME,
        HISTORY
    }

    /// @param offset the offset for `OFFSET`, or the signed distance for `SHIFT`
    /// @param topic null for all partitions for which the group has offsets
    /// @param partitions empty for all partitions of `topic`
    /// @param execute false to preview the result
    /// @param previewed the `changes` of a preview, to make exactly those, and only once
    public record ResetOffsetsRequest(
            String group,
            ResetTarget to,
            @Exact @Nullable Long offset,
            @Nullable Long timestampMs,
            @Nullable String topic,
            List<Integer> partitions,
            boolean execute,
            List<OffsetChange> previewed) {
        public ResetOffsetsRequest(
                String group,
                ResetTarget to,
                @Nullable Long offset,
                @Nullable Long timestampMs,
                @Nullable String topic,
                List<Integer> partitions,
                boolean execute) {
            this(group, to, offset, timestampMs, topic, partitions, execute, List.of());
        }
    }

    public record OffsetReset(boolean executed, List<OffsetChange> changes) {}

    /// @param before null if the group has no offset for the partition
    public record OffsetChange(
            String topic,
            int partition,
            @Exact @Nullable Long before,
            @Exact long after,
            @Exact long endOffset,
            String topicId) {}
}
