package io.moldau.quorum.controller;

import org.jspecify.annotations.NullMarked;

/// The results of the [SyncComparison]s of one directory over time.
///
/// Slow time adds up to a window, and other time is subtracted twice. A single hiccup of another
/// node therefore delays the finding only a little, and a disk that is slow for less than two
/// thirds of the time, in periods shorter than the window, is never found.
@NullMarked
final class SyncHistory {
    private final HealthSettings settings;
    private long slowMs;
    private long lastComparedMs;
    private long lastSuspectMs;

    SyncHistory(HealthSettings settings, long nowMs) {
        this.settings = settings;
        lastComparedMs = nowMs;
        lastSuspectMs = nowMs;
    }

    /// A pause of the controller counts as at most the slow threshold.
    void onCompared(boolean isSlow, boolean isSuspect, long nowMs) {
        long stepMs = Math.min(nowMs - lastComparedMs, settings.slowThresholdMs());
        slowMs = Math.clamp(slowMs + (isSlow ? stepMs : -2 * stepMs), 0, settings.windowMs());
        lastComparedMs = nowMs;
        if (isSuspect) {
            lastSuspectMs = nowMs;
        }
    }

    boolean isLastinglySlow() {
        return slowMs == settings.windowMs();
    }

    /// Returns the time at which the directory was last suspect, or the start of the history.
    long lastSuspectMs() {
        return lastSuspectMs;
    }
}
