package io.moldau.broker.admin.report;

import io.moldau.broker.admin.cluster.GroupProgress;
import io.moldau.broker.admin.cluster.NodeQueries.ActiveGroup;
import io.moldau.broker.admin.cluster.NodeQueries.ExpiryReport;
import io.moldau.broker.admin.cluster.NodeQueries.GroupsReport;
import io.moldau.broker.admin.cluster.NodeQueries.LagSum;
import io.moldau.broker.admin.cluster.NodeQueries.OffsetsReport;
import io.moldau.broker.admin.cluster.NodeQueries.RebalancesReport;
import io.moldau.broker.admin.cluster.NodeQueries.UncommittedLag;
import io.moldau.broker.admin.cluster.NodeResults;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.GroupSummary;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.GroupModel.RebalanceCause;
import io.moldau.broker.admin.model.GroupModel.ShareProgress;
import io.moldau.broker.group.GroupCoordinator;
import io.moldau.broker.group.StoredRebalances;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.lag.AssignedPartitions;
import io.moldau.broker.lag.GroupLagCalculator;
import io.moldau.broker.lag.LagHistory;
import io.moldau.broker.lag.LagTrend;
import io.moldau.broker.lag.value.GroupLag;
import io.moldau.broker.share.SharePartitionManager;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.proto.share.SharePartitionStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reports the groups that this node coordinates, and the lag on the partitions that it leads.
public record GroupReporter(
        GroupCoordinator coordinator,
        StoredRebalances history,
        GroupLagCalculator lags,
        LagHistory lagHistory,
        SharePartitionManager sharePartitions,
        Supplier<ClusterImage> image,
        Clock clock) {

    public GroupsReport groups() {
        var active = new ArrayList<ActiveGroup>();
        for (var group : NodeResults.await(coordinator.list())) {
            if (!group.state().equals("Empty")) {
                int members = group.members().size();
                active.add(new ActiveGroup(group.groupId(), group.type(), group.state(), members));
            }
        }
        var all = lags.read(NodeResults::await);
        var sums = new ArrayList<LagSum>();
        for (var lag : all.partitions()) {
            sums.add(sum(lag, lag.secondsIfKnown()));
        }
        for (var sum : all.otherGroups()) {
            sums.add(
                    new LagSum(
                            sum.group(), sum.topic(), sum.partitions(), sum.records(), null, null));
        }
        for (var status : NodeResults.await(sharePartitions.describeAll())) {
            sums.add(sum(GroupLag.ofShare(status), null));
        }
        // Nested, because a combined key of two numbered names has many hash collisions.
        var byGroup = new HashMap<String, Map<String, LagSum>>();
        sums.forEach(sum ->
                byGroup.computeIfAbsent(sum.group(), _ -> new HashMap<>())
                        .merge(sum.topic(), sum, LagSum::plus));
        return new GroupsReport(
                active,
                byGroup.values().stream().flatMap(topics -> topics.values().stream()).toList());
    }

    private LagSum sum(GroupLag lag, @Nullable Double seconds) {
        return new LagSum(
                lag.group(),
                lag.partition().topic(),
                lag.hasOffset() ? 1 : 0,
                lag.records(),
                seconds,
                progress(lag));
    }

    private @Nullable String progress(GroupLag lag) {
        long nowMs = clock.wallMs();
        if (!lag.hasOffset()) {
            // It has no samples, so this relies on the timestamps.
            long assignedMs = nowMs - AssignedPartitions.assignedAtMs(image.get(), lag.group());
            return Math.min(assignedMs, (long) (lag.seconds() * 1000)) >= LagHistory.WINDOW_MS
                    ? GroupSummary.STUCK
                    : null;
        }
        var earlier =
                lag.records() == 0 ? null : lagHistory.earlier(lag.group(), lag.partition(), nowMs);
        var trend =
                LagTrend.of(
                        lag.committed(),
                        lag.end(),
                        lag.records(),
                        LagTrend.Earlier.of(earlier, nowMs));
        boolean wasReset =
                (trend == LagTrend.BEHIND || trend == LagTrend.CATCHING_UP)
                        && !AssignedPartitions.mayHaveMembers(image.get(), lag.group())
                        && !lagHistory.advancesRepeatedly(lag.group(), lag.partition(), nowMs);
        return GroupProgress.of(wasReset ? LagTrend.STALLED : trend);
    }

    public OffsetsReport offsets(String group) {
        var all = NodeResults.await(lags.readGroup(group));
        var uncommitted =
                all.stream()
                        .filter(lag -> !lag.hasOffset())
                        .map(lag ->
                                new UncommittedLag(
                                        lag.partition().topic(),
                                        lag.partition().partition(),
                                        lag.next(),
                                        lag.records(),
                                        lag.seconds(),
                                        progress(lag)));
        var committed =
                all.stream()
                        .filter(GroupLag::hasOffset)
                        .map(lag ->
                                new GroupOffset(
                                        lag.partition().topic(),
                                        lag.partition().partition(),
                                        lag.committed(),
                                        lag.end(),
                                        lag.records(),
                                        lag.secondsIfKnown(),
                                        null,
                                        null,
                                        progress(lag)));
        var shared =
                NodeResults.await(sharePartitions.describeLatest(group)).stream()
                        .map(status -> shareOffset(status, progress(GroupLag.ofShare(status))));
        return new OffsetsReport(Stream.concat(committed, shared).toList(), uncommitted.toList());
    }

    public static GroupOffset shareOffset(SharePartitionStatus status, @Nullable String trend) {
        var oldest = status.getOldest();
        var progress =
                new ShareProgress(
                        status.getAcquired(),
                        status.getAwaitingRedelivery(),
                        status.getAwaitingDeadLetter(),
                        status.getStalledMs(),
                        nullIfEmpty(oldest.getState()),
                        oldest.getDeliveryCount(),
                        nullIfEmpty(oldest.getMemberId()),
                        oldest.getRemainingMs(),
                        nullIfEmpty(status.getDeadLetterError()));
        return new GroupOffset(
                status.getTopic(),
                status.getPartition(),
                status.getStartOffset(),
                null,
                status.getLag(),
                null,
                null,
                progress,
                trend);
    }

    private static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }

    public RebalancesReport rebalances(String group) {
        return new RebalancesReport(
                NodeResults.await(history.of(group)).stream()
                        .map(GroupReporter::rebalance)
                        .toList());
    }

    public static Rebalance rebalance(StoredRebalances.Entry entry) {
        var event = entry.event();
        var unknown = RebalanceReason.of(RebalanceReason.Kind.OTHER, "no reason was given");
        var reasons = event.reasons().isEmpty() ? List.of(unknown) : event.reasons();
        var causes =
                reasons.stream()
                        .map(reason ->
                                new RebalanceCause(
                                        RebalanceCause.typeOf(JsonType.nameOf(reason.kind())),
                                        reason.memberId(),
                                        reason.clientId(),
                                        reason.text(),
                                        reason.kind().advice()))
                        .toList();
        return new Rebalance(
                entry.node(),
                event.atMs(),
                event.epoch(),
                event.memberCount(),
                event.pausedMs(),
                event.moved().count(),
                event.moved().names(),
                causes,
                event.omittedReasons());
    }

    public ExpiryReport expiry(String group) {
        return NodeResults.await(coordinator.expiringOffsets()).stream()
                .filter(expiry -> expiry.groupId().equals(group))
                .findFirst()
                .map(expiry -> new ExpiryReport(expiry.offsets(), expiry.expiresInMs()))
                .orElse(new ExpiryReport(0, null));
    }
}
