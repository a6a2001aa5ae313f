package io.moldau.broker.admin;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.OffsetHistoryEntry;
import io.moldau.metadata.PartitionId;
import java.util.Comparator;
import java.util.List;

/// Renders a group's offset history as tab-separated values, for `moldau groups history`. There is
/// one line per time and partition, oldest first. Deleted topics are omitted.
final class OffsetHistoryPage {
    private static final String HEADER =
            String.join("\t", "node", "atMs", "topic", "partition", "offset");

    private OffsetHistoryPage() {}

    static String of(int nodeId, List<OffsetHistoryEntry> history, ClusterImage image) {
        var page = new StringBuilder(HEADER).append('\n');
        for (var entry : history) {
            entry.offsets().keySet().stream()
                    .filter(partition -> image.topicName(partition.topicId()) != null)
                    .sorted(
                            Comparator.comparing((PartitionId p) -> image.topicName(p.topicId()))
                                    .thenComparingInt(PartitionId::partition))
                    .forEach(partition ->
                            page.append(nodeId)
                                    .append('\t')
                                    .append(entry.timestampMs())
                                    .append('\t')
                                    .append(image.topicName(partition.topicId()))
                                    .append('\t')
                                    .append(partition.partition())
                                    .append('\t')
                                    .append(entry.offsets().get(partition))
                                    .append('\n'));
        }
        return page.toString();
    }
}
