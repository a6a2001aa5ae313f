package io.moldau.broker.traffic;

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

    /// @param records the lag
    public static LagTrend of(
            long committed,
            long end,
            long records,
            LagHistory.@Nullable Offsets earlier,
            long nowMs) {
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
        return (double) gained * CATCH_UP_MS_MAX >= (double) records * (nowMs - earlier.atMs())
                ? CATCHING_UP
                : BEHIND;
    }
}
