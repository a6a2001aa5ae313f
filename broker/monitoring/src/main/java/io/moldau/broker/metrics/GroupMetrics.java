package io.moldau.broker.metrics;

import io.moldau.broker.group.UpcomingOffsetExpiry;
import io.moldau.broker.lag.GroupLags;
import io.moldau.broker.lag.GroupLags.TopicLag;
import io.moldau.broker.lag.value.GroupLag;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Consumer group metrics, under the names that `kafka_exporter` uses. The partition's leader
/// reports the lag, and the group's coordinator reports the members.
public final class GroupMetrics extends MetricSource {
    private static final int ROWS_MAX = 50_000;

    private final Supplier<GroupLags> lags;
    private final Supplier<Map<String, Integer>> memberCounts;
    private final Supplier<List<UpcomingOffsetExpiry>> expiringOffsets;

    public GroupMetrics(
            Supplier<GroupLags> lags,
            Supplier<Map<String, Integer>> memberCounts,
            Supplier<List<UpcomingOffsetExpiry>> expiringOffsets) {
        this.lags = lags;
        this.memberCounts = memberCounts;
        this.expiringOffsets = expiringOffsets;
    }

    @Override
    protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
        var current = lags.get();
        var members = memberCounts.get();
        var rows = MetricRows.of(current.partitions(), GroupMetrics::labels).limit(ROWS_MAX);
        seriesLimit.recordDropped(
                "lags",
                ROWS_MAX,
                current.partitions().size() - rows.size() + current.omittedPartitions());
        partitions(rows, sink);
        var sums = MetricRows.of(current.sums(), sum -> labels(sum.group(), sum.topic()));
        topics(seriesLimit.limit("groups", sums, ROWS_MAX), sink);
        sink.gauges(
                "kafka_consumergroup_members",
                "Members of the group",
                seriesLimit.limit(
                        "members",
                        MetricRows.of(
                                members.entrySet(),
                                group -> List.of("consumergroup", group.getKey())),
                        ROWS_MAX),
                Map.Entry::getValue);
        var expiring = expiringOffsets.get();
        sink.gauges(
                "moldau_consumergroup_offsets_expire_seconds",
                "Seconds until the group's offsets expire; reported only during the last day, or the last quarter of the retention if that is shorter",
                seriesLimit.limit(
                        "expiring",
                        MetricRows.of(expiring, group -> List.of("consumergroup", group.groupId())),
                        ROWS_MAX),
                group -> group.expiresInMs() / 1000.0);
    }

    private static List<String> labels(String group, String topic) {
        return List.of("consumergroup", group, "topic", topic);
    }

    private static List<String> labels(GroupLag lag) {
        return List.of(
                "consumergroup",
                lag.group(),
                "partition",
                Integer.toString(lag.partition().partition()),
                "topic",
                lag.partition().topic());
    }

    private static void partitions(MetricRows<GroupLag> lags, MetricSink sink) {
        sink.gauges(
                "kafka_consumergroup_current_offset",
                "Committed offset of the group",
                lags.filter(GroupLag::hasOffset),
                GroupLag::committed);
        sink.gauges(
                "kafka_consumergroup_lag",
                "Records that the group has not consumed yet, also in an assigned partition without an offset",
                lags,
                GroupLag::records);
        sink.gauges(
                "kafka_consumergroup_lag_seconds",
                "Age of the first record that the group has not consumed; 0 if there is none",
                lags,
                GroupLag::seconds);
    }

    private static void topics(MetricRows<TopicLag> sums, MetricSink sink) {
        sink.gauges(
                "kafka_consumergroup_current_offset_sum",
                "Sum of the group's committed offsets over the partitions that this node leads",
                sums.filter(sum -> sum.partitions() > 0),
                TopicLag::committed);
        sink.gauges(
                "kafka_consumergroup_lag_sum",
                "Sum of the group's lag over the partitions that this node leads",
                sums,
                TopicLag::records);
    }
}
