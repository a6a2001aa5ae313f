package io.moldau.broker.link;

import io.moldau.broker.link.report.LinkProgress;
import io.moldau.broker.link.report.PairStatus;
import io.moldau.broker.metrics.MetricRows;
import io.moldau.broker.metrics.MetricSink;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.SeriesLimit;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/// The metrics of a standby pair. Every node of both clusters has them.
@NullMarked
public final class PairMetrics extends MetricSource {
    private final Supplier<ClusterImage> images;
    private final Clock clock;

    public PairMetrics(Supplier<ClusterImage> images, Clock clock) {
        this.images = images;
        this.clock = clock;
    }

    @Override
    protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
        var image = images.get();
        var link = image.links().pairLink();
        var pairs =
                link == null
                        ? List.<PairStatus>of()
                        : List.of(new PairStatus(LinkProgress.of(link, image, clock.wallMs())));
        var rows =
                MetricRows.of(
                        pairs,
                        pair ->
                                List.of(
                                        "link",
                                        pair.progress().link().getName(),
                                        "cluster_id",
                                        image.clusterId()));
        var roles =
                MetricRows.of(
                        pairs,
                        pair ->
                                List.of(
                                        "link", pair.progress().link().getName(),
                                        "cluster_id", image.clusterId(),
                                        "pair_id",
                                                pair.progress()
                                                        .link()
                                                        .getPair()
                                                        .getOwn()
                                                        .getPairId(),
                                        "role", pair.role()));
        sink.gauges(
                "moldau_pair_role",
                "Always 1; the role is primary, standby, promoting, fenced or rejoining, and both clusters have the same pair_id",
                roles,
                _ -> 1);
        sink.gauges(
                "moldau_pair_epoch",
                "Epoch of the pair, which each change of roles raises",
                rows,
                PairStatus::epoch);
        sink.gauges(
                "moldau_pair_copy_age_seconds",
                "Upper bound of the age of the standby's copy, also in the primary; without a complete copy, the time in the role",
                rows,
                pair -> pair.withoutCopyMs() / 1000.0);
        sink.gauges(
                "moldau_pair_contact_age_seconds",
                "Time since the last contact with the other cluster, which is stored every 5 seconds",
                rows,
                pair -> pair.withoutContactMs() / 1000.0);
    }
}
