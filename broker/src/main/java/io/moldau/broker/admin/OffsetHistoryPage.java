package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.NameFilter;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.OffsetHistoryEntry;
import io.moldau.metadata.PartitionId;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.resource.ResourceType;

/// Renders a group's offset history as tab-separated values, for `moldau groups history`. There is
/// one line per time and partition, oldest first. Deleted topics are omitted.
public final class OffsetHistoryPage {

    private OffsetHistoryPage() {}

    /// Returns the route `/groups/{group}/offset-history`, which is also served as
    /// `/past?group=ID`.
    ///
    /// @param history the offset history by group id, oldest first
    public static Route route(
            int nodeId,
            Supplier<ClusterImage> image,
            Function<String, List<OffsetHistoryEntry>> history) {
        return Route.of(
                        "/groups/{group}/offset-history",
                        Route.Access.LOCAL_DIAGNOSTIC,
                        () -> ApiRoutes.OFFSET_HISTORY.permission(),
                        request -> {
                            var group = request.parameter("group");
                            if (!image.get().supports(FeatureLevel.CONSUMER_GROUPS)) {
                                return AdminResponse.line(
                                        409,
                                        "Offset history is not recorded until every node runs this version and 'moldau cluster upgrade finalize' has been run.");
                            }
                            return AdminResponse.tabSeparated(
                                    of(nodeId, history.apply(group), image.get(), request.names()));
                        })
                .withAlias("/past");
    }

    static String of(
            int nodeId, List<OffsetHistoryEntry> history, ClusterImage image, NameFilter names) {
        var topics =
                names.describable(
                        ResourceType.TOPIC,
                        history.stream()
                                .flatMap(entry -> entry.offsets().keySet().stream())
                                .map(partition -> image.topicName(partition.topicId()))
                                .filter(Objects::nonNull)
                                .toList());
        var page = new TsvWriter("node", "atMs", "topic", "partition", "offset");
        for (var entry : history) {
            entry.offsets().keySet().stream()
                    .filter(partition -> topics.contains(image.topicName(partition.topicId())))
                    .sorted(
                            Comparator.comparing((PartitionId p) -> image.topicName(p.topicId()))
                                    .thenComparingInt(PartitionId::partition))
                    .forEach(partition ->
                            page.row(
                                    nodeId,
                                    entry.timestampMs(),
                                    image.topicName(partition.topicId()),
                                    partition.partition(),
                                    entry.offsets().get(partition)));
        }
        return page.text();
    }
}
