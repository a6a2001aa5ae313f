package io.moldau.broker.disk;

import io.moldau.env.AtomicFile;
import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.env.DiskErrorType;
import io.moldau.env.ExponentialBackoff;
import io.moldau.env.FailureCauses;
import io.moldau.env.RepetitionLimiter;
import io.moldau.log.directory.LogDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the health and free space of one data directory.
///
/// Any thread may read the state and report disk errors. A single thread calls [#check].
public final class DataDir implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(DataDir.class);
    private static final String PROBE = ".probe";
    private static final String TOUCHED = "meta.properties";
    private static final String TOUCHED_METADATA = "quorum/quorum.properties";
    private static final int PROBE_BYTES = 512;

    /// A disk with less free space than this is considered full.
    private static final long FULL_BELOW_BYTES = 128 * 1024;

    /// How long a disk counts as full after an out-of-space error, regardless of the free space
    /// that it reports.
    private static final long FULL_AFTER_ERROR_MS = 10_000;

    private static final long RETRY_MS_MIN = 5_000;
    private static final long RETRY_MS_MAX = 300_000;

    private final Path root;
    private final Disk disk;
    private final @Nullable LogDirectory logs;
    private final DiskSpaceThresholds thresholds;
    private final DiskReserveFile reserve;
    private final AtomicLong estimatedFreeBytes = new AtomicLong(Long.MAX_VALUE);
    private final DiskProgress progress = new DiskProgress();
    private final SyncTimes syncTimes = new SyncTimes();
    private final List<DirectoryStamp> stamps = new CopyOnWriteArrayList<>();
    private volatile @Nullable String failure;
    private volatile DiskSpaceLevel diskSpaceLevel = DiskSpaceLevel.ENOUGH;
    private volatile boolean probeRequested;
    private volatile boolean fullReported;
    private volatile boolean checkRequested;
    private volatile boolean outdated;
    private volatile boolean cordoned;
    private volatile Runnable checkScheduler = () -> {};

    private long fullUntilMs = Long.MIN_VALUE;
    private final ExponentialBackoff retryBackoff =
            new ExponentialBackoff(RETRY_MS_MIN, RETRY_MS_MAX);
    private long retryAtMs;
    private boolean reportedOnline;
    private DiskSpaceLevel reportedLevel = DiskSpaceLevel.ENOUGH;

    private DataDir(
            Path root,
            Disk disk,
            @Nullable LogDirectory logs,
            DiskSpaceThresholds thresholds,
            long reserveBytes,
            @Nullable String failure) {
        this.root = root;
        this.disk = disk;
        this.logs = logs;
        this.thresholds = thresholds;
        this.reserve = new DiskReserveFile(disk, root, reserveBytes);
        this.failure = failure;
        this.reportedOnline = failure == null;
    }

    /// Wraps an open log directory.
    ///
    /// @param reserveBytes the size of the reserve file, which is deleted when the disk runs out of
    ///   space
    public static DataDir of(
            LogDirectory logs, Disk disk, DiskSpaceThresholds thresholds, long reserveBytes) {
        return new DataDir(logs.root(), disk, logs, thresholds, reserveBytes, null);
    }

    /// Returns a data directory that holds no partitions.
    public static DataDir withoutLogs(
            Path root, Disk disk, DiskSpaceThresholds thresholds, long reserveBytes) {
        return new DataDir(root, disk, null, thresholds, reserveBytes, null);
    }

    /// Returns a data directory that failed to open. It stays offline until the process restarts.
    public static DataDir unusable(Path root, String reason) {
        return new DataDir(root, Disk.system(), null, DiskSpaceThresholds.NONE, 0, reason);
    }

    public Path root() {
        return root;
    }

    /// Returns the path of a partition's directory, which may not exist.
    public Path pathOf(TopicPartition partition) {
        return logs == null ? root.resolve(partition.toString()) : logs.pathOf(partition);
    }

    /// Returns when a file was last added to a partition's directory or removed from it.
    public long modifiedMs(TopicPartition partition) {
        return disk.lastModifiedMs(pathOf(partition));
    }

    /// Returns the log directory, or null if it failed to open or holds no partitions.
    public @Nullable LogDirectory logs() {
        return logs;
    }

    /// Writes a stamp, and takes this directory offline when the stamp no longer matches.
    public void watch(DirectoryStamp stamp) {
        stamp.renew();
        stamps.add(stamp);
    }

    /// Returns true if the directory is online, and was not replaced since the last [#check].
    public boolean isUnchanged() {
        return isOnline() && stampsMatch();
    }

    private boolean stampsMatch() {
        try {
            stamps.forEach(DirectoryStamp::verify);
            return true;
        } catch (UncheckedIOException e) {
            LOGGER.atDebug()
                    .addKeyValue("directory", root)
                    .setCause(e)
                    .log("failed to verify the directory stamp");
            return false;
        }
    }

    /// Returns false if a stamp does not match.
    private boolean renewStamps() {
        if (!stampsMatch()) {
            return false;
        }
        stamps.forEach(DirectoryStamp::renew);
        return true;
    }

    /// Records that the node has run without this directory, or with a newer copy of it.
    public void markOutdated() {
        outdated = true;
    }

    /// Returns true if the directory may lack records that the node has acknowledged.
    public boolean isOutdated() {
        return outdated;
    }

    public void setCordoned(boolean isCordoned) {
        cordoned = isCordoned;
    }

    /// Returns true if the directory is in `cordoned.log.dirs`, and so receives no new replicas.
    public boolean isCordoned() {
        return cordoned;
    }

    public boolean isOnline() {
        return failure == null;
    }

    /// Returns the reason why the directory is offline, or null if it is online.
    public @Nullable String failure() {
        return failure;
    }

    /// Returns true if the directory is online and not [blocked][DiskProgress#isBlocked()].
    public boolean isResponsive() {
        return isOnline() && !progress.isBlocked();
    }

    public DiskProgress progress() {
        return progress;
    }

    /// Deletes the reserve file of a directory that is not open yet.
    public static void releaseReserve(Disk disk, Path root) {
        new DiskReserveFile(disk, root, 0).release();
    }

    public SyncTimes syncTimes() {
        return syncTimes;
    }

    /// Returns for how long work on this directory, or a shard that serves it, has made no
    /// progress.
    public long stalledMs() {
        return progress.stalledMs();
    }

    /// Updates the modification time of a file, which blocks if the file system accepts no writes.
    /// It creates nothing, and leaves errors to [#check].
    public void touch() {
        try {
            if (isOnline()) {
                disk.setLastModifiedMs(touchedFile(), Clock.system().wallMs());
            }
        } catch (UncheckedIOException e) {
            LOGGER.atDebug().addKeyValue("directory", root).setCause(e).log("failed to touch");
        }
    }

    /// Like [#touch], but also waits for the device. XFS keeps accepting writes to memory while its
    /// device hangs. The wait is a probe of the [#syncTimes].
    public void touchAndSync() {
        touch();
        try {
            if (isOnline()) {
                long startNanos = Clock.system().monotonicNanos();
                AtomicFile.force(disk, touchedFile());
                syncTimes.addProbe(Clock.system().monotonicNanos() - startNanos);
            }
        } catch (UncheckedIOException e) {
            LOGGER.atDebug().addKeyValue("directory", root).setCause(e).log("failed to sync");
        }
    }

    private Path touchedFile() {
        return root.resolve(logs == null ? TOUCHED_METADATA : TOUCHED);
    }

    public DiskSpaceLevel diskSpaceLevel() {
        return diskSpaceLevel;
    }

    public DiskSpaceThresholds thresholds() {
        return thresholds;
    }

    /// Returns the free space at the last check, minus the bytes written since.
    public long freeBytes() {
        return estimatedFreeBytes.get();
    }

    /// Accounts for appended records, so that a fast producer is rejected without waiting for the
    /// next check.
    public void onWritten(long bytes) {
        if (estimatedFreeBytes.addAndGet(-bytes) < thresholds.low()
                && diskSpaceLevel == DiskSpaceLevel.ENOUGH) {
            diskSpaceLevel = DiskSpaceLevel.LOW;
            requestCheck();
        }
    }

    /// Classifies a disk error. Also checks the free space, because some file systems report a full
    /// disk with an error other than `ENOSPC`.
    public DiskErrorType classify(Throwable error) {
        var errorType = DiskErrorType.of(error);
        return errorType == DiskErrorType.FAILED && isOutOfSpace() ? DiskErrorType.FULL : errorType;
    }

    private boolean isOutOfSpace() {
        try {
            return isOnline() && disk.usableBytes(root) < FULL_BELOW_BYTES;
        } catch (UncheckedIOException e) {
            LOGGER.atDebug()
                    .addKeyValue("directory", root)
                    .setCause(e)
                    .log("failed to read free disk space");
            return false;
        }
    }

    /// Reports a disk error. The next check probes the disk.
    public void requestProbe() {
        probeRequested = true;
        requestCheck();
    }

    /// Reports an out-of-space error. The disk counts as full regardless of the free space that it
    /// reports.
    public void onFull() {
        fullReported = true;
        diskSpaceLevel = DiskSpaceLevel.CRITICAL;
        requestCheck();
    }

    private void requestCheck() {
        if (!checkRequested) {
            checkRequested = true;
            checkScheduler.run();
        }
    }

    /// @param scheduler schedules an early call of [#check]
    void setCheckScheduler(Runnable scheduler) {
        checkScheduler = scheduler;
    }

    /// Measures the free space. Probes the disk after a reported error, and periodically while it
    /// is offline. Returns true if the online state or the space level has changed since the last
    /// check.
    public boolean check(long nowMs) {
        checkRequested = false;
        if (failure != null) {
            if (logs != null && nowMs >= retryAtMs) {
                probeOfflineDisk(nowMs);
            }
        } else if (probeRequested || !renewStamps() || !measure(nowMs)) {
            probeRequested = false;
            probeOnlineDisk(nowMs);
        }
        boolean changed = reportedOnline != isOnline() || reportedLevel != diskSpaceLevel;
        reportedOnline = isOnline();
        reportedLevel = diskSpaceLevel;
        return changed;
    }

    /// Returns false if the free space could not be read.
    private boolean measure(long nowMs) {
        try {
            long usable = disk.usableBytes(root);
            if (fullReported) {
                fullReported = false;
                fullUntilMs = nowMs + FULL_AFTER_ERROR_MS;
            }
            boolean isFull = nowMs < fullUntilMs;
            if (isFull || usable < thresholds.critical() / 2) {
                reserve.release();
            }
            estimatedFreeBytes.set(usable);
            diskSpaceLevel =
                    isFull ? DiskSpaceLevel.CRITICAL : thresholds.nextLevel(diskSpaceLevel, usable);
            if (diskSpaceLevel != DiskSpaceLevel.ENOUGH && logs != null) {
                logs.sweepAll();
            }
            return true;
        } catch (UncheckedIOException e) {
            RepetitionLimiter.atWarn(LOGGER, "failed to read free disk space", root)
                    .addKeyValue("directory", root)
                    .setCause(e)
                    .log();
            return false;
        }
    }

    private void probeOnlineDisk(long nowMs) {
        var error = probe();
        if (Thread.currentThread().isInterrupted()) {
            return; // The node is stopping, and the interrupt has closed the file.
        }
        switch (error == null ? null : classify(error)) {
            case null -> measure(nowMs);
            case FULL -> {
                fullReported = true;
                measure(nowMs);
            }
            case TOO_MANY_FILES -> probeRequested = true;
            case FAILED -> {
                failure = error.getMessage();
                retryAtMs = nowMs + retryBackoff.delayMs();
            }
        }
    }

    private void probeOfflineDisk(long nowMs) {
        var error = probe();
        if (error == null || DiskErrorType.of(error) == DiskErrorType.FULL) {
            failure = null;
            measure(nowMs);
        }
        // Back off exponentially, so that an intermittently failing disk stays offline longer each
        // time.
        retryBackoff.nextDelayMs();
        retryAtMs = nowMs + retryBackoff.delayMs();
    }

    /// Writes, syncs and deletes a small file. Returns the error, or null on success.
    private @Nullable UncheckedIOException probe() {
        var file = root.resolve(PROBE);
        try {
            stamps.forEach(DirectoryStamp::verify);
            try (FileChannel channel = disk.create(file)) {
                channel.write(ByteBuffer.allocate(PROBE_BYTES), 0);
                channel.force(true);
            }
            disk.delete(file);
            disk.syncDirectory(root);
            return null;
        } catch (IOException e) {
            return new UncheckedIOException(e.toString(), e);
        } catch (UncheckedIOException e) {
            return e;
        }
    }

    /// Allocates the reserve file if the free space would stay at or above the resume threshold.
    void allocateReserve() {
        if (failure != null || diskSpaceLevel != DiskSpaceLevel.ENOUGH) {
            return;
        }
        try {
            if (!reserve.isAllocated()
                    && disk.usableBytes(root) >= thresholds.resume() + reserve.sizeBytes()) {
                reserve.allocate();
            }
        } catch (UncheckedIOException e) {
            LOGGER.atInfo()
                    .addKeyValue("directory", root)
                    .addKeyValue("reason", FailureCauses.describe(e))
                    .log("failed to allocate the disk reserve file");
        }
    }

    /// Describes in one sentence why writes are rejected, or returns an empty string if the
    /// directory is healthy.
    public String problem() {
        var reason = failure;
        if (reason != null) {
            return "The data directory %s is offline: %s".formatted(root, reason);
        }
        long freeMb = Math.max(0, estimatedFreeBytes.get()) >> 20;
        return switch (diskSpaceLevel) {
            case ENOUGH -> "";
            case LOW ->
                    "The disk of %s is nearly full (%s MB free, disk.min.free.bytes is %s MB): produce requests are rejected until space is freed."
                            .formatted(root, freeMb, thresholds.low() >> 20);
            case CRITICAL ->
                    "The disk of %s is full (%s MB free): produce requests are rejected and replication is stopped until space is freed."
                            .formatted(root, freeMb);
        };
    }

    /// Closes the logs cleanly if the directory is online, and otherwise releases them without I/O.
    @Override
    public void close() {
        close(logs != null && isUnchanged());
    }

    /// Releases the logs as a killed process does, so that the shutdown does not count as clean.
    public void abandon() {
        close(false);
    }

    private void close(boolean cleanly) {
        if (logs == null) {
            return;
        }
        try {
            if (cleanly) {
                logs.close();
            } else {
                logs.abandon();
            }
        } catch (UncheckedIOException e) {
            LOGGER.atError()
                    .addKeyValue("directory", root)
                    .setCause(e)
                    .log("failed to close data directory; it will be recovered at the next start");
        }
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
