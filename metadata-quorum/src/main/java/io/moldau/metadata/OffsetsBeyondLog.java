package io.moldau.metadata;

import org.jspecify.annotations.NullMarked;

/// Lowers the committed offsets that an election has left beyond the end of their logs. New records
/// take the offsets of the lost ones, and a group would skip them.
///
/// A leader epoch in the commit does not prevent that, because librdkafka does not validate it. The
/// epoch stays, so that a client that does can find an earlier divergence (KIP-320). An offset that
/// a link has copied is not lowered, because the link copies the same records again.
@NullMarked
public final class OffsetsBeyondLog {
    private OffsetsBeyondLog() {}

    /// Applies the elections of one command, which has changed the image `before` to `after`.
    @SuppressWarnings("ReferenceEquality") // Images share their unchanged parts.
    public static void lower(OffsetTable table, ClusterImage before, ClusterImage after) {
        if (before.parts().topics() == after.parts().topics()) {
            return;
        }
        for (var change : after.topicChangesSince(before)) {
            var earlier = change.before();
            var topic = change.after();
            if (earlier != null && topic != null && table.hasOffsetsFor(topic.name())) {
                for (int i = 0; i < earlier.partitions().size() && topic.hasPartition(i); i++) {
                    var loss = topic.partitions().get(i).possibleLoss();
                    if (loss != null && !loss.equals(earlier.partitions().get(i).possibleLoss())) {
                        // A leader continues after the records in the object store.
                        var tier = after.tieredLogs().log(topic.id(), i);
                        lower(
                                table,
                                topic,
                                i,
                                loss.leaderEpoch(),
                                Math.max(loss.endOffset(), tier == null ? 0 : tier.getEndOffset()));
                    }
                }
            }
        }
    }

    private static void lower(
            OffsetTable table, TopicImage topic, int partition, int leaderEpoch, long endOffset) {
        for (var offsets : table.offsetsFor(topic.name())) {
            var committed = offsets.get(partition);
            if (committed != null
                    && committed.offset() > endOffset
                    && committed.leaderEpoch() < leaderEpoch
                    && !committed.isCopied()) {
                table.restore(
                        offsets.group(),
                        topic.name(),
                        topic.id(),
                        CommittedOffsetRows.of(partition, committed.withOffset(endOffset)));
            }
        }
    }
}
