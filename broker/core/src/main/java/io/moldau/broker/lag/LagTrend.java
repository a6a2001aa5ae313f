package io.moldau.broker.lag;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// How a group has progressed on one partition during [LagHistory#WINDOW_MS]. It depends only on
/// offsets, because producers choose the timestamps.
@NullMarked
public enum LagTrend {
    /// The group has read all records that existed at the start of the window.
    CURRENT,

    /// It will have no lag within [#CATCH_UP_MS_MAX].
    CATCHING_UP,

    /// Its offset advances, but not fast enough for [#CATCHING_UP].
    BEHIND,

    /// Its offset has not advanced.
    STALLED,

    /// It has unread records, and there is no earlier sample.
    UNKNOWN;

    public static final long CATCH_UP_MS_MAX = 600_000;

    /// The offsets of an earlier sample.
    public record Earlier(long ageMs, long committed, long end) {
        public static @Nullable Earlier of(LagHistory.@Nullable Offsets sample, long nowMs) {
            return sample == null
                    ? null
                    : new Earlier(nowMs - sample.atMs(), sample.committed(), sample.end());
        }
    }

    /// @param records the lag
    /// @param earlier null if there is no earlier sample
    public static LagTrend of(long committed, long end, long records, @Nullable Earlier earlier) {
        if (records == 0) {
            return CURRENT;
        }
        if (earlier == null || committed < earlier.committed()) {
            return UNKNOWN;
        }
        if (end - records >= earlier.end()) {
            return CURRENT;
        }
        if (committed == earlier.committed()) {
            return STALLED;
        }
        long gained = (committed - earlier.committed()) - (end - earlier.end());
        return (double) gained * CATCH_UP_MS_MAX >= (double) records * earlier.ageMs()
                ? CATCHING_UP
                : BEHIND;
    }
}
