package io.moldau.broker.storage;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Attributes the delays of one shard thread either to a disk or to overload. It reads no clock.
///
/// The thread is *blocked* while it is in a task, and neither runs, nor waits for a processor, nor
/// is paused by the garbage collector. Only blocked time in a file operation counts against a disk.
final class ShardWaits {
    private static final long INTERVAL_MS = DiskProbe.INTERVAL_MS;

    /// A thread that waits briefly and often is not found waiting by every sample.
    private static final int DISK_EVIDENCE_INTERVALS = 5;

    /// Overload is reported after about this long, and ends after four times as long without it.
    private static final long OVERLOAD_MS = 2_000;

    /// One interval of the thread. The numbers are fractions of it.
    ///
    /// @param isLate whether the thread has not finished a task during the whole interval
    /// @param busy the time in tasks
    /// @param running the time on a processor
    /// @param queued the time waiting for a processor; NaN if the system does not report it
    /// @param collecting the time in pauses of the garbage collector
    record Interval(
            boolean isLate, double busy, double running, double queued, double collecting) {}

    private final long shortWaitsMsMax;
    private final BooleanSupplier isDirectMemoryFull;
    private long stalledMs;
    private long shortWaitsMs;
    private int diskEvidence;
    private long overloadMs;
    private @Nullable OverloadCause overload;

    /// @param shortWaitsMsMax the highest sum of short waits, which make a disk slow but not
    ///   stalled
    ShardWaits(long shortWaitsMsMax, BooleanSupplier isDirectMemoryFull) {
        this.isDirectMemoryFull = isDirectMemoryFull;
        this.shortWaitsMsMax = shortWaitsMsMax;
    }

    /// @param activity samples the thread; called only if it is delayed
    void add(Interval interval, Supplier<ThreadActivity> activity) {
        boolean isQueueKnown = !Double.isNaN(interval.queued());
        double blocked =
                (interval.isLate() ? 1 : interval.busy())
                        - interval.running()
                        - interval.collecting()
                        - (isQueueKnown ? interval.queued() : 0);
        boolean isBlocked = blocked > 0.5 && (isQueueKnown || interval.isLate());
        var found = interval.isLate() || isBlocked ? activity.get() : ThreadActivity.RUNNING;
        diskEvidence =
                switch (found) {
                    case DISK -> DISK_EVIDENCE_INTERVALS;
                    case RUNNING -> Math.max(0, diskEvidence - 1);
                    case DIRECT_MEMORY, WAITING -> 0;
                };
        // A collection does not excuse a disk that has not let the thread run at all.
        boolean waitsForDisk =
                diskEvidence > 0
                        && (isBlocked || (found == ThreadActivity.DISK && interval.running() == 0));
        if (!interval.isLate() || diskEvidence == 0) {
            stalledMs = 0;
        } else if (waitsForDisk) {
            stalledMs += INTERVAL_MS;
        }
        addShortWaits(diskEvidence > 0 && isQueueKnown ? blocked : 0);
        addOverload(waitsForDisk ? null : causeOf(interval, found));
    }

    /// If a disk delays every write a little, no task takes long, but a request needs several and
    /// queues behind those of others. The sum grows while the thread waits for more than half of
    /// the time, and shrinks otherwise.
    private void addShortWaits(double waiting) {
        shortWaitsMs =
                Math.clamp(
                        shortWaitsMs + Math.round((2 * Math.max(0, waiting) - 1) * INTERVAL_MS),
                        0,
                        shortWaitsMsMax);
    }

    private @Nullable OverloadCause causeOf(Interval interval, ThreadActivity found) {
        if (found == ThreadActivity.DIRECT_MEMORY) {
            return OverloadCause.DIRECT_MEMORY;
        }
        if (interval.collecting() > 0.5) {
            // Each failed allocation of direct memory, on any thread, forces a collection.
            return isDirectMemoryFull.getAsBoolean()
                    ? OverloadCause.DIRECT_MEMORY
                    : OverloadCause.GARBAGE_COLLECTION;
        }
        if (found == ThreadActivity.WAITING) {
            return OverloadCause.OTHER_THREAD;
        }
        if (!interval.isLate()) {
            return null;
        }
        return interval.running() > 0.5 ? OverloadCause.LONG_TASKS : OverloadCause.CPU_SHORTAGE;
    }

    private void addOverload(@Nullable OverloadCause cause) {
        overloadMs =
                Math.clamp(
                        overloadMs + (cause == null ? -INTERVAL_MS / 4 : INTERVAL_MS),
                        0,
                        OVERLOAD_MS);
        if (overloadMs == OVERLOAD_MS) {
            overload = cause;
        } else if (overloadMs == 0) {
            overload = null;
        }
    }

    /// Returns for how long the thread has been waiting for a disk.
    long diskWaitMs() {
        return Math.max(stalledMs, shortWaitsMs);
    }

    /// Returns null unless the shard is overloaded.
    @Nullable OverloadCause overload() {
        return overload;
    }
}
