package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.NameFilter;
import io.moldau.proto.share.SharePartitionStatus;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.resource.ResourceType;

/// Renders the share partitions of a group as tab-separated values, for `moldau groups describe`
/// and `explain`. The node collects them from the leaders of the partitions.
public final class SharePartitionsPage {
    private SharePartitionsPage() {}

    /// Returns the route `/groups/{group}/share-partitions`.
    public static Route route(Function<String, List<SharePartitionStatus>> describer) {
        return Route.of(
                "/groups/{group}/share-partitions",
                Route.Access.LOCAL_DIAGNOSTIC,
                () -> ApiRoutes.GROUP_OFFSETS.permission(),
                request -> {
                    var group = request.parameter("group");
                    return AdminResponse.tabSeparated(
                            of(group, describer.apply(group), request.names()));
                });
    }

    private static String of(String group, List<SharePartitionStatus> statuses, NameFilter names) {
        var page =
                new TsvWriter(
                        "topic",
                        "partition",
                        "startOffset",
                        "lag",
                        "acquired",
                        "awaitingRedelivery",
                        "awaitingDeadLetter",
                        "stalledMs",
                        "oldestState",
                        "oldestDeliveryCount",
                        "oldestMember",
                        "oldestRemainingMs",
                        "deadLetterError");
        var sorted =
                names
                        .describable(ResourceType.TOPIC, statuses, SharePartitionStatus::getTopic)
                        .stream()
                        .sorted(
                                Comparator.comparing(SharePartitionStatus::getTopic)
                                        .thenComparingInt(SharePartitionStatus::getPartition))
                        .toList();
        for (var status : sorted) {
            var oldest = status.getOldest();
            page.row(
                    status.getTopic(),
                    status.getPartition(),
                    status.getStartOffset(),
                    status.getLag(),
                    status.getAcquired(),
                    status.getAwaitingRedelivery(),
                    status.getAwaitingDeadLetter(),
                    status.getStalledMs(),
                    oldest.getState(),
                    oldest.getDeliveryCount(),
                    oldest.getMemberId(),
                    oldest.getRemainingMs(),
                    names.visibleDeadLetterError(group, status.getDeadLetterError()));
        }
        return page.text();
    }
}
