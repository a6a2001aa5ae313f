package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.partition.PartitionReport;
import io.moldau.metadata.ClusterImage;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;

/// Renders the retention and compaction state of a topic's local segments as tab-separated values,
/// for `moldau topics explain`, `column -t` and spreadsheets. Timestamps are milliseconds since the
/// epoch; an unknown value is an empty field.
public final class SegmentPage {

    private SegmentPage() {}

    /// Returns the route `/segments?topic=NAME`.
    ///
    /// @param reports the reports of the local partitions by topic name; may block
    public static Route route(
            int nodeId,
            Supplier<ClusterImage> image,
            Function<String, List<PartitionReport>> reports) {
        return Route.of(
                        "/segments",
                        Route.Access.DIAGNOSTIC,
                        () -> ApiRoutes.SEGMENTS.permission(),
                        request -> {
                            var topic = request.parameter("topic");
                            return image.get().topic(topic) == null
                                    ? AdminResponse.line(
                                            404, "There is no topic %s.".formatted(topic))
                                    : AdminResponse.tabSeparated(of(nodeId, reports.apply(topic)));
                        })
                .expensive();
    }

    static String of(int nodeId, List<PartitionReport> partitions) {
        var page =
                new TsvWriter(
                        "node",
                        "partition",
                        "role",
                        "baseOffset",
                        "endOffset",
                        "sizeBytes",
                        "firstTimestampMs",
                        "lastTimestampMs",
                        "ageMs",
                        "active",
                        "next",
                        "dueMs",
                        "why", // The legacy name of the next column.
                        "reason");
        for (var partition : partitions) {
            for (var report : partition.segments()) {
                var segment = report.segment();
                boolean empty = segment.sizeBytes() == 0;
                page.row(
                        nodeId,
                        partition.partition(),
                        partition.leads() ? "leader" : "follower",
                        segment.baseOffset(),
                        segment.endOffset(),
                        segment.sizeBytes(),
                        empty ? "" : segment.startedMs(),
                        empty ? "" : segment.largestTimestampMs(),
                        empty ? "" : partition.nowMs() - segment.largestTimestampMs(),
                        report.active(),
                        report.next().name().toLowerCase(Locale.ROOT),
                        report.dueMs() == Long.MAX_VALUE ? "" : report.dueMs(),
                        report.reason(),
                        report.reason());
            }
        }
        return page.text();
    }
}
