package io.moldau.metadata;

import java.util.ArrayList;
import java.util.List;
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
    ///
    /// @return the partitions of which an offset was lowered
    @SuppressWarnings("ReferenceEquality") // Images share their unchanged parts.
    public static List<PartitionId> lower(
            OffsetTable table, ClusterImage before, ClusterImage after) {
        if (before.parts().topics() == after.parts().topics()) {
            return List.of();
        }
        var lowered = new ArrayList<PartitionId>();
        for (var change : after.topicChangesSince(before)) {
            var earlier = change.before();
            var topic = change.after();
            if (earlier != null && topic != null && table.hasOffsetsFor(topic.name())) {
                for (int i = 0; i < earlier.partitions().size() && topic.hasPartition(i); i++) {
                    var loss = topic.partitions().get(i).possibleLoss();
                    if (loss != null && !loss.equals(earlier.partitions().get(i).possibleLoss())) {
                        // A leader continues after the records in the object store.
                        var tier = after.tieredLogs().log(topic.id(), i);
                        long end =
                                Math.max(loss.endOffset(), tier == null ? 0 : tier.getEndOffset());
                        if (lower(table, topic, i, loss.leaderEpoch(), end)) {
                            lowered.add(new PartitionId(topic.id(), i));
                        }
                    }
                }
            }
        }
        return lowered;
    }

    private static boolean lower(
            OffsetTable table, TopicImage topic, int partition, int leaderEpoch, long endOffset) {
        boolean isLowered = false;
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
                isLowered = true;
            }
        }
        return isLowered;
    }
}
