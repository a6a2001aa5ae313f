package io.moldau.broker.backup.format;

import io.moldau.metadata.TopicImage;
import io.moldau.proto.backup.Gap;
import io.moldau.proto.backup.LogBackup;

/// Creates and describes the ranges of records that cannot be restored from a backup.
public final class Gaps {
    private Gaps() {}

    /// Returns a gap of the whole partition, without a reason.
    public static Gap.Builder in(String topic, LogBackup log) {
        return Gap.newBuilder()
                .setTopic(topic)
                .setTopicId(log.getTopicId())
                .setPartition(log.getPartition());
    }

    /// Returns the description of a partition of which a backup has nothing.
    public static LogBackup omitted(TopicImage topic, int partition, String reason) {
        var log = LogBackup.newBuilder().setTopicId(topic.id().toString()).setPartition(partition);
        return log.addGaps(in(topic.name(), log.build()).setReason(reason)).build();
    }

    public static boolean isWholePartition(Gap gap) {
        return gap.getEndOffset() == 0;
    }

    /// Returns whole sentences, such as "orders-0, offsets 10 to 19: The object … is missing."
    public static String describe(Gap gap) {
        if (gap.getTopic().isEmpty()) {
            return gap.getReason();
        }
        var range =
                isWholePartition(gap)
                        ? "all offsets"
                        : "offsets %s to %s"
                                .formatted(gap.getStartOffset(), gap.getEndOffset() - 1);
        return "%s-%s, %s: %s"
                .formatted(gap.getTopic(), gap.getPartition(), range, gap.getReason());
    }
}
