package io.moldau.broker.admin.lag;

import io.moldau.broker.admin.cluster.NodeQueries.EarlierOffsets;
import io.moldau.broker.admin.cluster.NodeQueries.Fetcher;
import io.moldau.broker.admin.cluster.NodeQueries.UncommittedLag;
import io.moldau.broker.admin.model.GroupModel.GroupMember;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.lag.LagHistory;
import io.moldau.broker.lag.LagTrend;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// What is known of a group on one partition.
///
/// @param offset null if the group has committed none
/// @param uncommitted the lag without an offset, if the leader has reported it
/// @param log null if the leader is unavailable
/// @param owner for a share group, one of them
/// @param fetcher the connection that has the owner's host and client id
/// @param transaction the oldest that is open on the partition
@NullMarked
public record PartitionFacts(
        TopicPartition name,
        @Nullable GroupOffset offset,
        @Nullable UncommittedLag uncommitted,
        @Nullable Log log,
        @Nullable EarlierOffsets earlier,
        @Nullable GroupMember owner,
        @Nullable Fetcher fetcher,
        @Nullable Transaction transaction) {

    /// @param stable the last stable offset
    /// @param end the high watermark
    /// @param hasLateRecords for a partition without an offset, whether a record was written after
    ///   the last rebalance and before the window
    public record Log(long start, long stable, long end, boolean hasLateRecords) {}

    /// @param id null if the user may not describe it
    public record Transaction(@Nullable String id, long ageMs, long timeoutMs) {
        /// A healthy producer, such as Flink's, keeps one open for its whole commit interval.
        boolean isLong() {
            return ageMs >= Math.min(LagHistory.WINDOW_MS, timeoutMs / 2);
        }
    }

    /// Without an offset, returns all records of the partition, unless the leader knows of some
    /// that are unread.
    long lag() {
        if (uncommitted != null && uncommitted.records() > 0) {
            return uncommitted.records();
        }
        if (offset == null) {
            return log == null ? 0 : log.end() - log.start();
        }
        return Objects.requireNonNullElse(offset.lagRecords(), 0L);
    }

    /// Returns the lag that tables and metrics show.
    @Nullable Long lagRecords() {
        if (offset != null) {
            return offset.lagRecords();
        }
        return uncommitted == null ? null : uncommitted.records();
    }

    @Nullable Double lagSeconds() {
        if (offset != null) {
            return offset.lagSeconds();
        }
        return uncommitted == null ? null : uncommitted.seconds();
    }

    /// Returns the first offset that the group has not read, as far as that is known.
    public long position(Log bounds) {
        long position = offset != null ? offset.offset() : bounds.start();
        if (uncommitted != null && (uncommitted.records() > 0 || fetcher != null)) {
            position = uncommitted.nextOffset();
        }
        return Math.clamp(position, bounds.start(), Math.max(bounds.start(), bounds.end()));
    }

    boolean isUnavailable() {
        return log == null || (offset != null && offset.lagRecords() == null);
    }

    /// A share partition has no end offset; see `GroupLag.ofShare`.
    private long end(GroupOffset committed) {
        return Objects.requireNonNullElse(committed.endOffset(), committed.offset() + lag());
    }

    LagTrend trend() {
        if (offset == null) {
            return LagTrend.UNKNOWN;
        }
        var then =
                earlier == null
                        ? null
                        : new LagTrend.Earlier(earlier.ageMs(), earlier.committed(), earlier.end());
        return LagTrend.of(offset.offset(), end(offset), lag(), then);
    }

    /// Returns true if records have been unread for the whole window.
    boolean isLate() {
        return trend() != LagTrend.CURRENT && trend() != LagTrend.UNKNOWN;
    }

    boolean hasAdvanced() {
        return offset != null && earlier != null && offset.offset() > earlier.committed();
    }

    /// Returns true if the offset has advanced in a way that a skip or a reset does not explain.
    boolean hasAdvancedRepeatedly() {
        return hasAdvanced() && earlier != null && !earlier.mayBeReset();
    }

    /// Returns true if the next unread record is the first of an open transaction.
    boolean waitsForTransaction() {
        if (log == null || log.stable() == log.end()) {
            return false;
        }
        return offset == null
                ? fetcher != null && fetcher.readCommitted()
                : end(offset) - lag() == log.stable()
                        && (fetcher == null || fetcher.readCommitted() || offset.share() != null);
    }

    @Nullable Double writtenPerSecond() {
        return offset == null || earlier == null || isUnavailable()
                ? null
                : rate(end(offset) - earlier.end(), earlier);
    }

    @Nullable Double readPerSecond() {
        return offset == null || earlier == null
                ? null
                : rate(offset.offset() - earlier.committed(), earlier);
    }

    private static Double rate(long offsets, EarlierOffsets since) {
        return Math.max(0, offsets) * 1000.0 / since.ageMs();
    }

    boolean hasRecentCommit(long nowMs) {
        return offset != null
                && offset.committedAtMs() != null
                && nowMs - offset.committedAtMs() < LagHistory.WINDOW_MS;
    }

    /// Returns true if more members could take some of the owner's partitions.
    boolean sharesItsOwner() {
        return owner != null
                && owner.assignment().stream().mapToInt(topic -> topic.partitions().size()).sum()
                        > 1;
    }

    /// Is empty without an owner.
    String ownerId() {
        return owner == null ? "" : owner.memberId();
    }

    /// Returns a member's IP address without the slash of Kafka's protocol.
    public static String hostOf(GroupMember member) {
        return member.host().substring(member.host().indexOf('/') + 1);
    }
}
