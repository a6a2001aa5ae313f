package io.moldau.broker.admin.model;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Why a group lags. Topics that the user may not describe are omitted.
@NullMarked
public final class LagModel {
    private LagModel() {}

    /// @param findings at least one; the first is the verdict
    /// @param partitions the 1,000 with the most lag, of the `partitionCount` that have an offset
    ///   or a member
    /// @param samples the offset lag of the last hour, oldest first
    public record LagExplanation(
            String group,
            long nowMs,
            List<LagFinding> findings,
            List<PartitionLag> partitions,
            int partitionCount,
            List<LagSample> samples,
            List<UnavailableNode> unavailableNodes) {
        public static final int PARTITIONS_MAX = 1_000;
    }

    /// @param cause `partition_offline`, `no_member`, `rebalances`, `open_transaction`, `quota`,
    ///   `stuck_member`, `hot_partition` or `slow_member`; without a problem `catching_up`,
    ///   `unknown` or `none`
    /// @param problem whether the lag will remain unless somebody acts
    /// @param advice empty if there is nothing to do
    public record LagFinding(
            String cause,
            boolean problem,
            String title,
            int partitions,
            String message,
            String advice) {}

    /// @param offset null if the group has committed none
    /// @param lagRecords without an offset, counts from where the member has started, or else from
    ///   the last rebalance
    /// @param writtenPerSecond the average of the last 70 s, like `readPerSecond`
    /// @param member the owner; for a share group, one of them
    /// @param cause that of its [LagFinding]; null if it has no lasting lag
    public record PartitionLag(
            String topic,
            int partition,
            @Exact @Nullable Long offset,
            @Exact @Nullable Long lagRecords,
            @Nullable Double lagSeconds,
            @Nullable Double writtenPerSecond,
            @Nullable Double readPerSecond,
            @Nullable String member,
            @Nullable String clientId,
            @Nullable String host,
            @Nullable String cause) {}

    /// @param complete false if the lag of some of the current partitions is missing
    public record LagSample(long atMs, long records, boolean complete) {}
}
