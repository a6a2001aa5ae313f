package io.moldau.log.clean;

/// Limits the offsets at which one compaction may remove tombstones and transaction markers, and
/// tracks those that it has removed. Used by the cleaner's thread, and read by the shard while that
/// thread waits for a segment swap.
public final class Expiration {
    private final long limit;
    private long expiredUpTo;

    /// @param limit tombstones and markers at or after this offset are retained
    public Expiration(long limit) {
        this.limit = limit;
    }

    boolean allows(long offset) {
        return offset < limit;
    }

    void onExpired(long offset) {
        expiredUpTo = Math.max(expiredUpTo, offset + 1);
    }

    /// Returns the offset after the last tombstone or marker that was removed, or 0.
    public long expiredUpTo() {
        return expiredUpTo;
    }
}
