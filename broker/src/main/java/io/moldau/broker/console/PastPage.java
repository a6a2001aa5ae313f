package io.moldau.broker.console;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PastOffsets;
import java.util.Comparator;
import java.util.List;

/// Renders a group's offset history as tab-separated values, for `moldau groups history`. There is
/// one line per time and partition, oldest first. Deleted topics are omitted.
final class PastPage {
    private static final String HEAD =
            String.join("\t", "node", "atMs", "topic", "partition", "offset");

    private PastPage() {}

    static String of(int nodeId, List<PastOffsets> past, ClusterImage image) {
        var page = new StringBuilder(HEAD).append('\n');
        for (var place : past) {
            place.offsets().keySet().stream()
                    .filter(partition -> image.topicName(partition.topicId()) != null)
                    .sorted(
                            Comparator.comparing((PartitionId p) -> image.topicName(p.topicId()))
                                    .thenComparingInt(PartitionId::partition))
                    .forEach(partition ->
                            page.append(nodeId)
                                    .append('\t')
                                    .append(place.atMs())
                                    .append('\t')
                                    .append(image.topicName(partition.topicId()))
                                    .append('\t')
                                    .append(partition.partition())
                                    .append('\t')
                                    .append(place.offsets().get(partition))
                                    .append('\n'));
        }
        return page.toString();
    }
}
