package io.moldau.broker.admin.cluster;

import io.moldau.broker.admin.model.GroupModel.GroupSummary;
import io.moldau.broker.lag.LagTrend;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Summarizes the [LagTrend]s of a group's partitions for the list of groups. The values are null
/// or those of `GroupSummary.progress`.
@NullMarked
public final class GroupProgress {
    private GroupProgress() {}

    public static @Nullable String of(LagTrend trend) {
        return switch (trend) {
            case STALLED -> GroupSummary.STUCK;
            case BEHIND -> GroupSummary.BEHIND;
            case CATCHING_UP -> GroupSummary.CATCHING_UP;
            case CURRENT, UNKNOWN -> null;
        };
    }

    /// A slow member reads its partitions in turns, so a group that advances on one of its lagging
    /// partitions is not stuck.
    static @Nullable String combine(@Nullable String first, @Nullable String second) {
        if (first == null || second == null) {
            return first == null ? second : first;
        }
        return first.equals(second) ? first : GroupSummary.BEHIND;
    }
}
