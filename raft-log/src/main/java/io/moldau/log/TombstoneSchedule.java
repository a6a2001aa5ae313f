package io.moldau.log;

import io.moldau.env.Disk;
import io.moldau.log.clean.Expiration;
import io.moldau.log.clean.TombstoneScan;
import io.moldau.log.layout.CheckpointFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when a log is compacted for its tombstones, whatever its dirty ratio. A deletion takes
/// three steps, and the tombstones of one *period* share them:
///
/// 1. A [TombstoneScan] of the new records finds the tombstone, which is then *pending*.
/// 2. When it is a period old, a compaction removes the key's values and sets the delete horizon.
/// 3. Within a period after the horizon, another compaction removes the tombstone.
///
/// Each tombstone is beyond the scanned offset, pending, or covered by the expiry time. That also
/// holds for an earlier state, so the file is not synced, and a log without one is scanned again.
/// Confined to the partition's shard thread.
@NullMarked
final class TombstoneSchedule {
    static final String FILE = "tombstone-checkpoint";
    static final long NOT_DUE = -1;

    private static final Logger LOGGER = LoggerFactory.getLogger(TombstoneSchedule.class);
    private static final long PERIOD_MS_MAX = 86_400_000;

    /// A compaction rewrites the whole log, so a larger log has a longer period.
    private static final long REWRITTEN_BYTES_PER_MS = 1_000;

    /// A smaller log has no file, because a scan costs no more.
    private static final long STORED_BYTES_MIN = 64 << 10;

    private final Disk disk;
    private final Path file;
    private final LogBounds bounds;
    private final FlushState flushes;
    private final DeferredFileOps fileOps;
    private long scannedUpTo;
    private long scannedAtMs;
    private long pendingEnd; // 0 if no tombstone is pending.
    private long pendingSinceMs;
    private long expiryMs = Long.MAX_VALUE;
    private long awaitedEnd; // What the other replicas must have before the expiry is due.

    TombstoneSchedule(Disk disk, LoadedLog loaded, LogBounds bounds, FlushState flushes) {
        this.disk = disk;
        this.file = loaded.directory().resolve(FILE);
        this.bounds = bounds;
        this.flushes = flushes;
        this.fileOps = loaded.segments().deferredOps();
        var entries = CheckpointFile.read(disk, file).orElse(List.of());
        if (entries.size() == 5 && entries.stream().allMatch(each -> each.matches("\\d{1,18}"))) {
            scannedUpTo = Math.min(Long.parseLong(entries.get(0)), bounds.endOffset());
            scannedAtMs = Long.parseLong(entries.get(1));
            pendingEnd = Math.min(Long.parseLong(entries.get(2)), bounds.endOffset());
            pendingSinceMs = Long.parseLong(entries.get(3));
            long storedExpiryMs = Long.parseLong(entries.get(4));
            expiryMs = storedExpiryMs == 0 ? Long.MAX_VALUE : storedExpiryMs;
        }
    }

    /// Returns the offset from which a scan is due, or [#NOT_DUE].
    long dueScanStart(LogConfig config, long nowMs, long stableEnd) {
        long start = Math.max(scannedUpTo, bounds.startOffset());
        return start < stableEnd && !hasPending() && isPeriodOver(config, scannedAtMs, nowMs)
                ? start
                : NOT_DUE;
    }

    /// Returns the offset up to which a compaction is due, or [#NOT_DUE].
    long dueCompactionEnd(LogConfig config, long nowMs, long cleanedUpTo, long replicatedEnd) {
        if (hasPending() && isPeriodOver(config, pendingSinceMs, nowMs)) {
            return Math.max(pendingEnd, cleanedUpTo);
        }
        return nowMs >= expiryMs && replicatedEnd >= awaitedEnd ? cleanedUpTo : NOT_DUE;
    }

    private boolean hasPending() {
        return pendingEnd > bounds.startOffset();
    }

    /// A start in the future is from a clock that was wrong.
    private boolean isPeriodOver(LogConfig config, long startMs, long nowMs) {
        return Math.abs(nowMs - startMs) >= periodMs(config);
    }

    private long periodMs(LogConfig config) {
        return Math.max(Math.min(config.deleteRetentionMs(), PERIOD_MS_MAX), rewriteIntervalMs());
    }

    private long rewriteIntervalMs() {
        return bounds.sizeBytes() / REWRITTEN_BYTES_PER_MS;
    }

    /// @param tombstoneMs the result of the scan
    void onScanned(TombstoneScan scan, OptionalLong tombstoneMs) {
        scannedUpTo = scan.endOffset();
        scannedAtMs = scan.nowMs();
        if (tombstoneMs.isPresent()) {
            pendingEnd = scan.endOffset();
            pendingSinceMs = Math.clamp(tombstoneMs.getAsLong(), 0, scan.nowMs());
        }
        store();
    }

    /// A compaction has read the log from its start to `endOffset`.
    void onCompacted(LogConfig config, long nowMs, long endOffset, Expiration expiration) {
        scannedUpTo = endOffset;
        pendingEnd = pendingEnd > endOffset ? pendingEnd : 0;
        long firstMs = expiration.firstHorizonMs();
        expiryMs =
                firstMs == Long.MAX_VALUE
                        ? Long.MAX_VALUE
                        : Math.max(
                                firstMs
                                        + Math.min(
                                                expiration.lastHorizonMs() - firstMs,
                                                periodMs(config)),
                                nowMs + rewriteIntervalMs());
        awaitedEnd = expiration.postponedUpTo();
        store();
    }

    void onTruncated(long offset) {
        awaitedEnd = Math.min(awaitedEnd, offset);
        if (offset < Math.max(scannedUpTo, pendingEnd)) {
            scannedUpTo = Math.min(scannedUpTo, offset);
            pendingEnd = Math.min(pendingEnd, offset);
            fileOps.add(() -> disk.delete(file));
        }
    }

    private void store() {
        if (bounds.sizeBytes() < STORED_BYTES_MIN) {
            return;
        }
        var entries =
                List.of(
                        // After a power failure, other records can get the later offsets.
                        Long.toString(Math.min(scannedUpTo, flushes.recoveryPoint())),
                        Long.toString(scannedAtMs),
                        Long.toString(pendingEnd),
                        Long.toString(pendingSinceMs),
                        Long.toString(expiryMs == Long.MAX_VALUE ? 0 : expiryMs));
        fileOps.add(() -> write(entries));
    }

    /// A failure must not hold up the deletion of segments, which frees a full disk.
    private void write(List<String> entries) {
        try {
            CheckpointFile.write(disk, file, entries, false);
        } catch (UncheckedIOException e) {
            LOGGER.atDebug()
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("failed to write the tombstone checkpoint");
        }
    }
}
