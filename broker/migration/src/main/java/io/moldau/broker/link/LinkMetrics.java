package io.moldau.broker.link;

import io.moldau.broker.link.LinkManager.LinkStats;
import io.moldau.broker.link.copy.LinkedTopicStats;
import io.moldau.broker.metrics.MetricRows;
import io.moldau.broker.metrics.MetricSink;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.SeriesLimit;
import java.util.List;
import java.util.function.Supplier;

/// The metrics of cluster links. The leader of a partition reports its lag.
public final class LinkMetrics extends MetricSource {
    private static final int ROWS_MAX = 10_000;

    private final Supplier<List<LinkStats>> stats;

    public LinkMetrics(Supplier<List<LinkStats>> stats) {
        this.stats = stats;
    }

    @Override
    protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
        var all = stats.get();
        var links = MetricRows.of(all, link -> List.of("link", link.link()));
        sink.counters(
                "moldau_link_copied_bytes",
                "Bytes of records that this node has copied from the link's source or written back to it",
                links,
                LinkStats::copiedBytes);
        sink.gauges(
                "moldau_link_failed_topics",
                "Topics that the link has stopped copying because of a failure",
                links,
                LinkStats::failedTopics);
        sink.gauges(
                "moldau_link_metadata_up",
                "1 if the controller can copy the source's topics and offsets, otherwise 0",
                links,
                link -> link.canReadMetadata() ? 1 : 0);
        var led = all.stream().flatMap(link -> link.topics().stream()).toList();
        var topics = seriesLimit.limit("linked_topics", rowsOf(led), ROWS_MAX);
        var known = led.stream().filter(LinkedTopicStats::isLagKnown).toList();
        var lags = seriesLimit.limit("link_lags", rowsOf(known), ROWS_MAX);
        sink.gauges(
                "moldau_link_lag_records",
                "Records that remain to be copied in the partitions that this node leads; absent while that is unknown",
                lags,
                LinkedTopicStats::lagRecords);
        sink.gauges(
                "moldau_link_lag_seconds",
                "Age of the last copied record while more remain; otherwise 0; absent while the lag is unknown",
                lags,
                topic -> topic.lagMs() / 1000.0);
        sink.gauges(
                "moldau_link_stalled_seconds",
                "Longest time for which a partition has had no successful exchange with the source",
                topics,
                topic -> topic.stalledMs() / 1000.0);
    }

    private static MetricRows<LinkedTopicStats> rowsOf(List<LinkedTopicStats> stats) {
        return MetricRows.of(stats, topic -> List.of("link", topic.link(), "topic", topic.topic()));
    }
}
