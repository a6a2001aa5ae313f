package io.moldau.broker.admin.lag;

import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.LagModel.LagFinding;
import io.moldau.broker.admin.model.LagModel.PartitionLag;
import io.moldau.broker.admin.operation.ClusterRequests;
import io.moldau.broker.lag.LagHistory;
import io.moldau.broker.lag.LagTrend;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Gives each partition of a group one [LagCause].
@NullMarked
public final class LagDiagnosis {
    /// A partition is hot if it gets this multiple of the average of its topic's others.
    private static final int HOT_FACTOR = 3;

    /// Twice the default of `auto.commit.interval.ms`.
    private static final int RECENT_SECONDS_MAX = 10;

    /// A member that keeps rejoining is absent for less.
    private static final long ABSENCE_MS_MAX = 30_000;

    private static final Set<LagCause> STANDING =
            Set.of(
                    LagCause.STUCK_MEMBER,
                    LagCause.REBALANCES,
                    LagCause.NO_MEMBER,
                    LagCause.UNKNOWN);

    private final RecentRebalances rebalances;
    private final Map<String, Progress> members = new HashMap<>();
    private final Map<String, TopicLoad> topics = new HashMap<>();
    private final IdentityHashMap<PartitionFacts, LagCause> causes = new IdentityHashMap<>();
    private final List<PartitionFacts> byLag;

    /// What a member has done on any of its partitions.
    private record Progress(boolean hasCommitted, boolean advancesLate) {
        Progress or(Progress other) {
            return new Progress(
                    hasCommitted || other.hasCommitted, advancesLate || other.advancesLate);
        }
    }

    /// A partition with unread records on which the group does not advance.
    ///
    /// @param isStuck false if the group may merely be stopped or not be meant to commit, or there
    ///   is no verdict yet
    public record Standing(PartitionFacts facts, boolean isStuck) {}

    /// @param state the group's, as in Kafka
    /// @param history oldest first
    /// @param partitionCounts by topic
    public LagDiagnosis(
            String state,
            List<Rebalance> history,
            List<PartitionFacts> partitions,
            ToIntFunction<String> partitionCounts,
            long nowMs) {
        rebalances = RecentRebalances.of(history, state, nowMs);
        for (var each : partitions) {
            members.merge(
                    each.ownerId(),
                    new Progress(each.offset() != null, each.isLate() && isAdvancing(each)),
                    Progress::or);
            var topic = each.name().topic();
            topics.merge(
                    topic, TopicLoad.of(each, partitionCounts.applyAsInt(topic)), TopicLoad::plus);
        }
        partitions.forEach(each -> causes.put(each, causeOf(each)));
        byLag =
                partitions.stream()
                        .sorted(
                                Comparator.comparingLong((PartitionFacts each) ->
                                                causes.get(each) == LagCause.NONE
                                                                && each.offset() == null
                                                        ? 0
                                                        : -each.lag())
                                        .thenComparing(
                                                PartitionFacts::name, ClusterRequests.BY_NAME))
                        .toList();
    }

    /// Without a member, or just after one has joined, a single step is that of a skip or a reset.
    private boolean isAdvancing(PartitionFacts partition) {
        return (partition.owner() == null || rebalances.sinceLastMs() < LagHistory.WINDOW_MS)
                ? partition.hasAdvancedRepeatedly()
                : partition.hasAdvanced();
    }

    private LagCause causeOf(PartitionFacts partition) {
        if (partition.isUnavailable()) {
            return LagCause.PARTITION_OFFLINE;
        }
        if (partition.lag() == 0) {
            return LagCause.NONE;
        }
        boolean mayBeLate = partition.trend() != LagTrend.CURRENT;
        if (partition.owner() == null) {
            if (rebalances.isRunning()
                    || (rebalances.areRepeating() && rebalances.sinceLastMs() < ABSENCE_MS_MAX)) {
                return rebalances.areRepeating() || partition.isLate()
                        ? LagCause.REBALANCES
                        : unlessRecent(partition);
            }
            if (!isConsumedWithoutMember(partition)) {
                return LagCause.NO_MEMBER;
            }
        }
        if (partition.waitsForTransaction()) {
            var transaction = partition.transaction();
            if (transaction == null ? partition.isLate() : transaction.isLong()) {
                return LagCause.OPEN_TRANSACTION;
            }
        }
        if (!mayBeLate) {
            return LagCause.NONE;
        }
        if (partition.fetcher() != null && partition.fetcher().throttleTimeMs() > 0) {
            return LagCause.QUOTA;
        }
        if (rebalances.areRepeating()
                && partition.trend() != LagTrend.CATCHING_UP
                && unlessRecent(partition) != LagCause.NONE) {
            return LagCause.REBALANCES;
        }
        return causeOfPace(partition);
    }

    /// An application that assigns partitions to itself commits without being a member.
    private boolean isConsumedWithoutMember(PartitionFacts partition) {
        return rebalances.sinceLastMs() > 3 * LagHistory.WINDOW_MS
                && (isAdvancing(partition)
                        || (!partition.hasAdvanced()
                                && partition.hasRecentCommit(rebalances.nowMs()))
                        || unlessRecent(partition) == LagCause.NONE
                        || (partition.isLate() && progressOf(partition).advancesLate()));
    }

    private Progress progressOf(PartitionFacts partition) {
        return Objects.requireNonNull(members.get(partition.ownerId()));
    }

    private LagCause causeOfPace(PartitionFacts partition) {
        var member = progressOf(partition);
        var stuck =
                rebalances.sinceLastMs() < LagHistory.WINDOW_MS
                        ? LagCause.UNKNOWN
                        : LagCause.STUCK_MEMBER;
        if (partition.offset() == null) {
            // A consumer may start at the end, and commit only after it has received a record.
            var fetcher = partition.fetcher();
            boolean hasWork =
                    Objects.requireNonNull(partition.log()).hasLateRecords()
                            || (partition.uncommitted() != null
                                    && partition.uncommitted().progress() != null)
                            || (!member.hasCommitted()
                                    && (fetcher == null || fetcher.hasRecords()));
            if (hasWork) {
                return member.advancesLate() ? LagCause.SLOW_MEMBER : stuck;
            }
            return LagCause.NONE;
        }
        if (partition.isLate() && partition.hasAdvanced() && !member.advancesLate()) {
            return LagCause.UNKNOWN;
        }
        return switch (partition.trend()) {
            case CURRENT, UNKNOWN -> unlessRecent(partition);
            case CATCHING_UP -> LagCause.CATCHING_UP;
            // A slow member reads its partitions in turns.
            case STALLED -> member.advancesLate() ? LagCause.SLOW_MEMBER : stuck;
            case BEHIND ->
                    loadOf(partition).skew(partition) >= HOT_FACTOR
                            ? LagCause.HOT_PARTITION
                            : LagCause.SLOW_MEMBER;
        };
    }

    private TopicLoad loadOf(PartitionFacts partition) {
        return Objects.requireNonNull(topics.get(partition.name().topic()));
    }

    /// Without earlier offsets, only the timestamps tell whether the lag is recent.
    private static LagCause unlessRecent(PartitionFacts partition) {
        var seconds = partition.offset() == null ? null : partition.offset().lagSeconds();
        return partition.trend() == LagTrend.CURRENT
                        || (!partition.isLate() && seconds != null && seconds < RECENT_SECONDS_MAX)
                ? LagCause.NONE
                : LagCause.UNKNOWN;
    }

    /// Returns one finding for each cause, the problems with the most lag first.
    public List<LagFinding> findings() {
        var byCause = new EnumMap<LagCause, List<PartitionFacts>>(LagCause.class);
        byLag.forEach(each ->
                byCause.computeIfAbsent(causes.get(each), _ -> new ArrayList<>()).add(each));
        if (byCause.keySet().stream().anyMatch(LagCause::isProblem)) {
            byCause.keySet().removeIf(cause -> !cause.isProblem());
        } else if (byCause.size() > 1) {
            byCause.remove(LagCause.NONE);
        }
        var messages = new LagMessages(rebalances, this::loadOf);
        return byCause.isEmpty()
                ? List.of(
                        messages.finding(
                                rebalances.areRepeating() ? LagCause.REBALANCES : LagCause.NONE,
                                List.of()))
                : byCause.entrySet().stream()
                        .sorted(
                                Comparator.comparingLong(each ->
                                        each.getKey() == LagCause.PARTITION_OFFLINE
                                                ? Long.MIN_VALUE
                                                : -LagMessages.lagOf(each.getValue())))
                        .map(each -> messages.finding(each.getKey(), each.getValue()))
                        .toList();
    }

    /// Returns the partitions, those with the most lag first.
    public List<PartitionLag> partitions(int limit) {
        return byLag.stream().limit(limit).map(this::describe).toList();
    }

    public Optional<PartitionFacts> factsOf(TopicPartition name) {
        return byLag.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    /// Returns the partitions in which a record may block the group: those of stuck members first,
    /// and then by the age of the first unread record, since one record blocks all of a member's.
    /// An application that fails at a record often stops or keeps restarting.
    public List<Standing> standing() {
        boolean hasCommitted = byLag.stream().anyMatch(each -> each.offset() != null);
        return byLag.stream()
                .filter(each -> STANDING.contains(causes.get(each)) && !isAdvancing(each))
                .map(each ->
                        new Standing(
                                each,
                                hasCommitted
                                        && (causes.get(each) == LagCause.STUCK_MEMBER
                                                || causes.get(each) == LagCause.REBALANCES)))
                .sorted(
                        Comparator.comparing((Standing each) -> !each.isStuck())
                                .thenComparingDouble(each ->
                                        -Objects.requireNonNullElse(
                                                each.facts().lagSeconds(), 0.0)))
                .toList();
    }

    private PartitionLag describe(PartitionFacts partition) {
        var offset = partition.offset();
        var owner = partition.owner();
        var cause = Objects.requireNonNull(causes.get(partition));
        return new PartitionLag(
                partition.name().topic(),
                partition.name().partition(),
                offset == null ? null : offset.offset(),
                partition.lagRecords(),
                partition.lagSeconds(),
                partition.writtenPerSecond(),
                partition.readPerSecond(),
                owner == null ? null : owner.memberId(),
                owner == null ? null : owner.clientId(),
                owner == null ? null : PartitionFacts.hostOf(owner),
                cause == LagCause.NONE ? null : cause.id());
    }
}
