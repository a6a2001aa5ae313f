package io.moldau.broker.group.share;

import io.moldau.metadata.ClusterImage;
import java.util.Set;

/// Enforces `max.share.partitions` before a group gets new share partitions. Partitions that are
/// added to its topics are admitted up to twice the limit, so that a running group continues in a
/// cluster that has reached the limit.
final class SharePartitionLimit {
    private SharePartitionLimit() {}

    static boolean isExceeded(
            String groupId, Set<String> topics, ClusterImage image, ShareGroupSettings settings) {
        var group = image.shareGroups().group(groupId);
        long added = 0;
        boolean hasNewTopic = false;
        for (var name : topics) {
            var topic = image.topic(name);
            if (topic != null) {
                int stored = group == null ? 0 : group.partitions(topic.id()).size();
                added += topic.partitions().size() - stored;
                hasNewTopic |= stored == 0;
            }
        }
        long limit = hasNewTopic ? settings.maxPartitions() : 2L * settings.maxPartitions();
        return added > 0 && image.shareGroups().partitionCount() + added > limit;
    }

    static String message(ShareGroupSettings settings) {
        return "The request would exceed the limit max.share.partitions=%s."
                .formatted(settings.maxPartitions());
    }
}
