package io.moldau.log.clean;

/// Limits the offsets at which one compaction may remove tombstones and transaction markers, and
/// tracks those that it has removed and the tombstones that remain. Used by the cleaner's thread,
/// and read by the shard while that thread waits for a segment swap.
public final class Expiration {
    private final long limit;
    private long expiredUpTo;
    private long postponedUpTo;
    private long firstHorizonMs = Long.MAX_VALUE;
    private long lastHorizonMs;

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

    /// @param horizonMs negative if the tombstone never expires
    void onTombstoneRetained(long offset, long horizonMs, long nowMs) {
        if (horizonMs >= 0) {
            firstHorizonMs = Math.min(firstHorizonMs, horizonMs);
            lastHorizonMs = Math.max(lastHorizonMs, horizonMs);
            postponedUpTo = horizonMs <= nowMs && !allows(offset) ? offset + 1 : postponedUpTo;
        }
    }

    /// Returns the earliest delete horizon of a remaining tombstone, or [Long#MAX_VALUE].
    public long firstHorizonMs() {
        return firstHorizonMs;
    }

    public long lastHorizonMs() {
        return lastHorizonMs;
    }

    /// Returns the offset after the last tombstone that only the limit has retained, or 0.
    public long postponedUpTo() {
        return postponedUpTo;
    }

    /// Returns the offset after the last tombstone or marker that was removed, or 0.
    public long expiredUpTo() {
        return expiredUpTo;
    }
}
