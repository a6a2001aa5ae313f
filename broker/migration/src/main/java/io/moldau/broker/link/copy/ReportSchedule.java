package io.moldau.broker.link.copy;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/// Decides when a node reports the progress of a link: periodically, and at most once in between
/// when it has caught up, because commands wait for that. Not thread-safe.
@NullMarked
final class ReportSchedule {
    /// The interval grows by a millisecond per partition, which bounds the load on the quorum.
    private static final long INTERVAL_MS = 1_000;

    private long periodicAtMs;
    private boolean hasReportedEarly;

    ReportSchedule(long nowMs) {
        periodicAtMs = nowMs;
    }

    /// Returns true if the caller must report now.
    boolean takeTurn(long nowMs, int partitions, BooleanSupplier hasJustCaughtUp) {
        if (nowMs - periodicAtMs >= INTERVAL_MS + partitions) {
            periodicAtMs = nowMs;
            hasReportedEarly = false;
            return true;
        }
        boolean isEarly = !hasReportedEarly && hasJustCaughtUp.getAsBoolean();
        hasReportedEarly |= isEarly;
        return isEarly;
    }
}
