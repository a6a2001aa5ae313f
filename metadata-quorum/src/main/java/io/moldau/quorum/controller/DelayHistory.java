package io.moldau.quorum.controller;

import java.util.ArrayDeque;

/// The recent delays of one activity of a node: its heartbeats, its metadata or a data directory.
///
/// The activity is *slow* if delays fill 60 % of the window. It is *suspect* from half of that, or
/// during one long delay. Suspect is the lower bar, so that a common cause is recognized although
/// the nodes reach the higher one at different times.
final class DelayHistory {
    private static final int SLOW_PERCENT = 60;

    private record Delay(long endMs, long durationMs) {}

    private final HealthSettings settings;
    private final ArrayDeque<Delay> delays = new ArrayDeque<>();
    private long totalMs;
    private long currentMs;
    private long lastSuspectMs;

    DelayHistory(HealthSettings settings, long nowMs) {
        this.settings = settings;
        lastSuspectMs = nowMs;
    }

    /// Records for how long the activity has been waiting, or 0.
    void onWaiting(long waitingMs, long nowMs) {
        currentMs = waitingMs;
        onDelay(waitingMs, nowMs);
    }

    /// Records a delay that lasted until now. One delay, however long, is not enough to be slow.
    void onDelay(long delayMs, long nowMs) {
        if (delayMs < settings.slowThresholdMs()) {
            return;
        }
        long durationMs = Math.min(delayMs, settings.stallTimeoutMs());
        if (!delays.isEmpty()) {
            durationMs = Math.min(durationMs, nowMs - delays.getLast().endMs());
        }
        delays.addLast(new Delay(nowMs, durationMs));
        totalMs += durationMs;
        if (isSuspect(nowMs)) {
            lastSuspectMs = nowMs;
        }
    }

    long currentMs() {
        return currentMs;
    }

    boolean isSlow(long nowMs) {
        return percent(nowMs) >= SLOW_PERCENT && nowMs - lastSuspectMs <= settings.stallTimeoutMs();
    }

    boolean isSuspect(long nowMs) {
        return percent(nowMs) >= SLOW_PERCENT / 2 || currentMs >= settings.longDelayMs();
    }

    /// Returns the time of the last delay that left the activity suspect, or the start of the
    /// history.
    long lastSuspectMs() {
        return lastSuspectMs;
    }

    private long percent(long nowMs) {
        while (!delays.isEmpty() && nowMs - delays.getFirst().endMs() > settings.windowMs()) {
            totalMs -= delays.removeFirst().durationMs();
        }
        return 100 * totalMs / settings.windowMs();
    }
}
