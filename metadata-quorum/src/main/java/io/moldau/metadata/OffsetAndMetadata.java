package io.moldau.metadata;

import org.apache.kafka.common.Uuid;

/// A committed offset.
///
/// @param leaderEpoch the leader epoch of the last consumed record, or -1
/// @param expireTimestampMs the expiry time that the client requested, -1, [#COPIED] or [#EXPIRED]
/// @param topicId the ID of the topic for which the offset was committed
public record OffsetAndMetadata(
        long offset,
        int leaderEpoch,
        String metadata,
        long commitTimestampMs,
        long expireTimestampMs,
        Uuid topicId) {
    /// In place of an expiry time, marks an offset that a cluster link wrote. It expires like one
    /// with -1, and a client's next commit removes the mark.
    public static final long COPIED = -2;

    /// In place of an expiry time, marks one of the [expired offsets][CommittedOffsets#expired()].
    public static final long EXPIRED = -3;

    /// In place of a commit time, marks one of the [AddedPartitionOffsets].
    static final long NEVER_COMMITTED = -1;

    public boolean wasCommitted() {
        return !isExpired() || commitTimestampMs != NEVER_COMMITTED;
    }

    public boolean isExpired() {
        return expireTimestampMs == EXPIRED;
    }

    OffsetAndMetadata asExpired() {
        return new OffsetAndMetadata(
                offset, leaderEpoch, metadata, commitTimestampMs, EXPIRED, topicId);
    }

    public boolean isCopied() {
        return expireTimestampMs == COPIED;
    }

    OffsetAndMetadata withOffset(long newOffset) {
        return new OffsetAndMetadata(
                newOffset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId);
    }
}
