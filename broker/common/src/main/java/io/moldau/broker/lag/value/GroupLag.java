package io.moldau.broker.lag.value;

import io.moldau.proto.share.SharePartitionStatus;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// How far a group is behind on a partition, as the metrics, the admin API and the commands show
/// it.
///
/// The *lag* counts the offsets from the first unread record, so it omits the transaction markers
/// and compacted records before that record. The *[offset lag][#offsetLag]* includes them. Neither
/// counts offsets below the log start offset.
///
/// @param committed the group's committed offset, or [#NO_OFFSET]
/// @param next the offset of the first unread record, or `end` if there is none
/// @param end the offset after the last readable record
/// @param sinceMs the timestamp of the first unread record
/// @param nowMs the time of the measurement
public record GroupLag(
        String group,
        TopicPartition partition,
        long committed,
        long next,
        long end,
        long sinceMs,
        long nowMs) {
    /// The partition is assigned to a member, which has not committed an offset for it. A client
    /// can commit -1.
    public static final long NO_OFFSET = Long.MIN_VALUE;

    private static final double MS_PER_SECOND = TimeUnit.SECONDS.toMillis(1);

    private static final long UNKNOWN_TIME = Long.MIN_VALUE;

    /// Returns the offset lag, which needs no look at the records. Kafka's tools show this value.
    public static GroupLag offsetLag(
            String group,
            TopicPartition partition,
            long committed,
            long start,
            long end,
            long nowMs) {
        long next = Math.min(Math.max(committed, start), end);
        return new GroupLag(group, partition, committed, next, end, UNKNOWN_TIME, nowMs);
    }

    /// Treats the start offset as the committed one, and the unfinished records as the next ones.
    public static GroupLag ofShare(SharePartitionStatus status) {
        long start = status.getStartOffset();
        var partition = new TopicPartition(status.getTopic(), status.getPartition());
        return offsetLag(status.getGroup(), partition, start, start, start + status.getLag(), 0);
    }

    public boolean hasOffset() {
        return committed != NO_OFFSET;
    }

    public boolean isOffsetLag() {
        return sinceMs == UNKNOWN_TIME;
    }

    /// Like [#seconds()], but null if this is an offset lag with unread records.
    public @Nullable Double secondsIfKnown() {
        return isOffsetLag() && next != end ? null : (Double) seconds();
    }

    /// Returns the lag in offsets.
    public long records() {
        return end - next;
    }

    /// Returns the age of the first unread record, or 0 if there is none.
    public double seconds() {
        return next == end ? 0 : Math.max(0, nowMs - sinceMs) / MS_PER_SECOND;
    }

    /// Returns the lag at a later time. Valid only if the committed offset is unchanged and the log
    /// has only been appended to.
    public GroupLag at(long laterEnd, long laterMs) {
        return new GroupLag(group, partition, committed, next, laterEnd, sinceMs, laterMs);
    }
}
