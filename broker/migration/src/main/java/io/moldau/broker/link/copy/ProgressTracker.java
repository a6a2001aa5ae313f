package io.moldau.broker.link.copy;

import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Progress;

/// Derives the lag and the catch-up rate of a partition from its offsets. Thread-safe.
final class ProgressTracker {
    private static final long RATE_WINDOW_MS = 1_000;
    private static final long WAIT_REPORTED_AFTER_MS = 5_000;
    private static final long OUTDATED_AFTER_MS = 5_000;
    private static final long SPACE_WAIT_MS = 10_000;

    /// The weight of the latest window in the smoothed rate.
    private static final double RATE_WEIGHT = 0.3;

    /// Spares the quorum a report per second for each idle partition.
    private static final long CAUGHT_UP_PRECISION_MS = 60_000;

    private final Progress.Builder progress;
    private long healthyAtMs;
    private long completeUntilMs;
    private long windowStartMs;
    private long windowStartLag = -1;
    private double rate = Double.NaN;

    /// The precise value of `caught_up_ms` in `link.proto`.
    private long caughtUpMs;

    /// An end offset of the origin that the copy has not reached yet, and the time it was read.
    private long targetOffset = -1;

    private long targetMs;

    /// When the origin's end offset was last read, in monotonic and in wall-clock time.
    private long observedAtMs;

    private long observedWallMs;

    /// False before the first reading of this leader, and after a failure.
    private boolean isObserving;

    /// @param reported the last report of any leader
    ProgressTracker(Progress reported, long nowMs) {
        progress = reported.toBuilder();
        healthyAtMs = nowMs;
        observedWallMs = reported.getObservedMs();
        completeUntilMs =
                reported.getBehindSinceMs() > 0 ? reported.getBehindSinceMs() : observedWallMs;
        caughtUpMs = reported.getCaughtUpMs();
    }

    /// Records the timestamp of a copied batch.
    synchronized void onCopied(long timestampMs, long wallMs) {
        completeUntilMs = Math.max(completeUntilMs, Math.min(timestampMs, wallMs));
    }

    /// Records offsets that both clusters have just confirmed.
    ///
    /// @param cutoverId the link's cutover ID before the offsets were read
    synchronized void update(
            long start, long copied, long end, int cutoverId, long nowMs, long wallMs) {
        long lag = Math.max(0, end - copied);
        if (lag == 0 || completeUntilMs == 0) {
            completeUntilMs = wallMs;
        }
        updateRate(lag, nowMs);
        updateCaughtUp(start, copied, end, wallMs);
        healthyAtMs = nowMs;
        onObserved(nowMs, wallMs);
        progress.setKnown(true)
                .setStartOffset(start)
                .setCopiedOffset(copied)
                .setEndOffset(Math.max(end, copied))
                .setBehindSinceMs(lag == 0 ? 0 : completeUntilMs)
                .setCatchUpRate(lag == 0 || !(rate > 0) ? 0 : Math.round(rate))
                .setCutoverId(cutoverId)
                .clearNeedsSpace()
                .clearProblem();
    }

    /// Records the origin's end offset while the copy cannot advance. A problem stays.
    synchronized void updateEnd(long end, long nowMs, long wallMs) {
        onObserved(nowMs, wallMs);
        if (end > progress.getEndOffset()) {
            progress.setEndOffset(end).setBehindSinceMs(completeUntilMs).setCatchUpRate(0);
        }
    }

    private void onObserved(long nowMs, long wallMs) {
        isObserving = true;
        observedAtMs = nowMs;
        observedWallMs = wallMs;
    }

    private void updateCaughtUp(long start, long copied, long end, long wallMs) {
        if (caughtUpMs == 0 || copied >= end || copied <= start) {
            caughtUpMs = wallMs;
        }
        if (copied >= targetOffset) {
            caughtUpMs = Math.max(caughtUpMs, targetMs);
            targetOffset = end;
            targetMs = wallMs;
        }
        if (caughtUpMs - progress.getCaughtUpMs() >= CAUGHT_UP_PRECISION_MS) {
            progress.setCaughtUpMs(caughtUpMs);
        }
    }

    /// Records that the source has compacted the batches that are being copied. It keeps a
    /// tombstone for `deleteRetentionMs`, so a copy that is further behind may never receive it.
    synchronized void onCompactedBatches(long deleteRetentionMs, long wallMs) {
        if (caughtUpMs > 0 && wallMs - caughtUpMs > deleteRetentionMs) {
            progress.setMissedTombstones(true);
        }
    }

    /// Makes a standby discard the snapshots that precede this call.
    synchronized void onCompactedFetch() {
        progress.setCompactedFetches(progress.getCompactedFetches() + 1);
    }

    /// Records a failed append. If that lasts, the standby gives up a cut that keeps records.
    synchronized void onStorageFailure(boolean isHeldByCut, long nowMs) {
        progress.setNeedsSpace(isHeldByCut && stalledMs(nowMs) > SPACE_WAIT_MS);
    }

    private void updateRate(long lag, long nowMs) {
        long elapsedMs = nowMs - windowStartMs;
        if (windowStartLag >= 0 && elapsedMs < RATE_WINDOW_MS) {
            return;
        }
        if (windowStartLag >= 0) {
            double latest = (windowStartLag - lag) * 1000.0 / elapsedMs;
            rate = Double.isNaN(rate) ? latest : rate + RATE_WEIGHT * (latest - rate);
        }
        windowStartMs = nowMs;
        windowStartLag = lag;
    }

    /// @param problem empty to keep the previous one
    synchronized void onProblem(String problem) {
        if (!problem.isEmpty()) {
            progress.setProblem(problem).setCatchUpRate(0);
            isObserving = false;
        }
    }

    /// Records a problem if there has been no [#update] for a while.
    synchronized void onWaiting(String problem, long nowMs) {
        if (stalledMs(nowMs) > WAIT_REPORTED_AFTER_MS) {
            progress.setProblem(problem).setCatchUpRate(0);
        }
    }

    synchronized Progress current() {
        return progress.build();
    }

    /// Returns true if the origin's end offset has just been read.
    synchronized boolean isLagKnown(long nowMs) {
        return progress.getKnown() && isObserving && nowMs - observedAtMs <= OUTDATED_AFTER_MS;
    }

    synchronized boolean hasCaughtUp(long nowMs) {
        return isLagKnown(nowMs) && Links.lagOf(current()) == 0;
    }

    /// Returns true if `stored` shows a lag or none that is known, or, if `comparesOffsets`, fewer
    /// records. Under a steady load, the last is nearly always the case.
    synchronized boolean isAheadOf(Progress stored, boolean comparesOffsets) {
        return !stored.getKnown()
                || stored.getOutdated()
                || Links.lagOf(stored) > 0
                || (comparesOffsets && stored.getCopiedOffset() < progress.getCopiedOffset());
    }

    /// Returns the progress with its age, or `stored` if only the age has changed.
    synchronized Progress report(Progress stored, int leaderEpoch, long nowMs) {
        var report =
                progress.clone()
                        .setOutdated(!isLagKnown(nowMs))
                        .setLeaderEpoch(leaderEpoch)
                        .setObservedMs(stored.getObservedMs());
        return report.build().equals(stored)
                ? stored
                : report.setObservedMs(observedWallMs).build();
    }

    /// Returns the time since the last [#update].
    synchronized long stalledMs(long nowMs) {
        return nowMs - healthyAtMs;
    }
}
