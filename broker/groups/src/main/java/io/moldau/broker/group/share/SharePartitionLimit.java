package io.moldau.broker.group.share;

import io.moldau.metadata.ClusterImage;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Enforces `max.share.partitions` before a group gets new share partitions. Partitions that are
/// added to its topics are admitted up to twice the limit, so that a running group continues in a
/// cluster that has reached the limit.
final class SharePartitionLimit {
    private static final String SETTING = "max.share.partitions";

    private static final Logger LOGGER = LoggerFactory.getLogger(SharePartitionLimit.class);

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
        if (added <= 0 || image.shareGroups().partitionCount() + added <= limit) {
            return false;
        }
        // A member retries without reporting the cause.
        LOGGER.atWarn()
                .addKeyValue("setting", SETTING)
                .addKeyValue("limit", settings.maxPartitions())
                .log("rejected request: limit reached");
        return true;
    }

    static String message(ShareGroupSettings settings) {
        return "The request would exceed the limit %s=%s."
                .formatted(SETTING, settings.maxPartitions());
    }
}
