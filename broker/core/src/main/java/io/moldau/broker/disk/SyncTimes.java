package io.moldau.broker.disk;

import io.moldau.broker.traffic.DurationHistogram;
import io.moldau.broker.traffic.DurationStats;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The durations of the syncs in one data directory: of those that acknowledgements have waited
/// for, and of the probes that stand in for them while there are too few. Thread-safe.
///
/// Samples age with [#advance], so that adding one reads no clock.
@NullMarked
public final class SyncTimes {
    /// A larger sync measures the disk's throughput and the load, not the disk's latency.
    private static final long COMPARABLE_BYTES_MAX = 1 << 20;

    /// With this many samples, one outlier does not change the median.
    private static final int SAMPLES_MIN = 3;

    private static final int AWAITED_SAMPLES_MAX = 31;

    /// Well below the time for which a directory must be slow to be impaired, so that a few slow
    /// syncs followed by none are not enough.
    private static final long AWAITED_AGE_MS_MAX = 3_000;

    private static final long PROBE_AGE_MS_MAX = 30_000;

    private final DurationHistogram durations = new DurationHistogram();
    private final SyncWindow awaited = new SyncWindow(AWAITED_SAMPLES_MAX, AWAITED_AGE_MS_MAX);
    private final SyncWindow probes = new SyncWindow(SAMPLES_MIN, PROBE_AGE_MS_MAX);
    private long nowMs;
    private @Nullable CompletableFuture<Void> requestedProbes;

    /// The median duration of a directory's recent syncs.
    ///
    /// @param isAwaited false if the syncs were probes
    public record Median(long nanos, boolean isAwaited) {
        /// Rounded to hundredths.
        public double ms() {
            return Math.round(100.0 * nanos / TimeUnit.MILLISECONDS.toNanos(1)) / 100.0;
        }
    }

    /// Adds a sync that an acknowledgement has waited for.
    ///
    /// @param bytes the size of the records that the sync has made durable
    public void add(long tookNanos, long bytes) {
        durations.add(tookNanos);
        if (bytes <= COMPARABLE_BYTES_MAX) {
            synchronized (this) {
                awaited.add(tookNanos, nowMs);
            }
        }
    }

    synchronized void addProbe(long tookNanos) {
        probes.add(tookNanos, nowMs);
        if (requestedProbes != null && hasEnough(probes)) {
            requestedProbes.complete(null);
            requestedProbes = null;
        }
    }

    public synchronized void advance(long elapsedMs) {
        nowMs += elapsedMs;
    }

    /// Returns all awaited syncs since the start.
    public DurationStats snapshot() {
        return durations.snapshot();
    }

    /// Returns null if there have been no recent syncs.
    public synchronized @Nullable Median median() {
        var sorted = awaited.sortedNanos(nowMs);
        boolean isAwaited = sorted.length >= SAMPLES_MIN;
        if (!isAwaited) {
            sorted = probes.sortedNanos(nowMs);
        }
        return sorted.length == 0 ? null : new Median(sorted[(sorted.length - 1) / 2], isAwaited);
    }

    /// Requests probes if the [#median] has too few samples, as on a single node, which does not
    /// write to an idle disk.
    ///
    /// @return a future that completes when there are enough, which is never if the disk hangs
    public synchronized CompletableFuture<Void> measure() {
        if (hasEnough(awaited) || hasEnough(probes)) {
            return CompletableFuture.completedFuture(null);
        }
        if (requestedProbes == null) {
            requestedProbes = new CompletableFuture<>();
        }
        return requestedProbes.copy();
    }

    /// Returns true while a call of [#measure] waits for [DataDir#touchAndSync].
    public synchronized boolean needsProbe() {
        return requestedProbes != null;
    }

    private boolean hasEnough(SyncWindow window) {
        return window.sortedNanos(nowMs).length >= SAMPLES_MIN;
    }
}
