package io.moldau.log.directory;

import io.moldau.env.Disk;
import io.moldau.log.EpochCache;
import io.moldau.log.LogFiles;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.IoThrottler;
import io.moldau.log.layout.ExpiredOffsetFile;
import io.moldau.log.layout.PartitionMetadata;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.SegmentChecksums;
import io.moldau.log.segment.SegmentNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Copies the files of an open log into its [FutureLog], in rounds. [#plan] runs on the partition's
/// shard thread and [#copy] on another one, but never concurrently. [#complete] needs the exclusive
/// use of the log.
///
/// The log may change during a round. Each plan therefore checks that every copied segment is still
/// in the log and was not truncated. Other copies are deleted and made again.
public final class LogCopier {
    private static final int BUFFER_BYTES = 256 * 1024;

    /// Bounds the dirty pages, so that one fsync does not delay those of other logs for long.
    private static final long SYNC_BYTES = 16 << 20;

    /// Keeps the writes of [CopiedSegments] below the copied bytes, however small the segments are.
    private static final long BYTES_PER_LISTED_SEGMENT = 64;

    private static final List<String> INDEXES =
            List.of(
                    SegmentNames.OFFSET_INDEX,
                    SegmentNames.TIME_INDEX,
                    SegmentNames.TRANSACTION_INDEX,
                    SegmentNames.TRANSACTION_CHECKSUMS,
                    SegmentNames.CHECKSUMS,
                    SegmentNames.SNAPSHOT);

    private final FutureLog future;
    private final Disk disk;
    private final IoThrottler throttler;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private Map<Long, SegmentCopy> copies = new LinkedHashMap<>();
    private PartitionLog log;
    private boolean hasStaleFiles = true; // An earlier process may have left some.

    private boolean hasResumed;
    private long unlistedBytes;
    private final AtomicLong copiedBytes = new AtomicLong();
    private volatile long copiedEndOffset;

    /// The progress of one segment.
    private static final class SegmentCopy {
        final Segment segment;
        final int truncations;
        int plannedBytes;
        long plannedEndOffset;
        boolean isActive;
        long copiedBytes;
        boolean exists;
        boolean hasIndexes;
        boolean failed;

        /// The entry in [CopiedSegments], if the segment is closed and copied.
        @Nullable String entry;

        SegmentCopy(Segment segment) {
            this.segment = segment;
            this.truncations = segment.truncations();
        }

        boolean isOf(Segment current) {
            return segment.equals(current) && truncations == current.truncations();
        }
    }

    /// Creates a copier that keeps the closed segments that an earlier process has copied.
    public LogCopier(FutureLog future, IoThrottler throttler) {
        this.future = future;
        this.disk = future.disk();
        this.throttler = throttler;
    }

    /// Returns the bytes of the segments that were copied and are still valid. Thread-safe.
    public long copiedBytes() {
        return copiedBytes.get();
    }

    /// Returns the end offset of the segment that was copied last. Thread-safe.
    public long copiedEndOffset() {
        return copiedEndOffset;
    }

    /// Plans the next round.
    ///
    /// @throws UncheckedIOException if a segment file is missing or too short
    public void plan(PartitionLog current) {
        log = current;
        var planned = new LinkedHashMap<Long, SegmentCopy>();
        long validBytes = 0;
        var files = new LogFiles(log);
        for (int i = 0; i < files.segmentCount(); i++) {
            var copy = takeCopyOf(files.segment(i));
            copy.plannedBytes = copy.segment.sizeBytes();
            copy.plannedEndOffset = files.endOffsetOf(i);
            copy.isActive = i == files.segmentCount() - 1;
            copy.hasIndexes &= !copy.isActive && copy.copiedBytes == copy.plannedBytes;
            copy.entry = copy.isActive || copy.copiedBytes != copy.plannedBytes ? null : copy.entry;
            validBytes += copy.copiedBytes;
            planned.put(copy.segment.baseOffset(), copy);
        }
        hasStaleFiles |= !copies.isEmpty();
        copies = planned;
        copiedBytes.set(validBytes);
    }

    private SegmentCopy takeCopyOf(Segment segment) {
        var copy = copies.get(segment.baseOffset());
        if (copy == null || !copy.isOf(segment)) {
            return new SegmentCopy(segment);
        }
        if (copy.failed) {
            throw unreadable(copy);
        }
        return copies.remove(segment.baseOffset());
    }

    private static UncheckedIOException unreadable(SegmentCopy copy) {
        return new UncheckedIOException(
                new IOException(
                        "%s is missing or too short".formatted(copy.segment.file().path())));
    }

    /// Returns true if the planned round is short enough for [#complete].
    public boolean isWithin(long bytesMax) {
        return !hasStaleFiles && log.sizeBytes() - copiedBytes.get() <= bytesMax;
    }

    /// Runs the planned round, with throttling.
    ///
    /// @throws UncheckedIOException on an error of either disk
    public void copy() {
        log.deferredOps().runPending(); // The planned segments then have their final names.
        if (!hasResumed) {
            resume();
            hasResumed = true;
        }
        if (hasStaleFiles) {
            listCopiedSegments();
            deleteStaleFiles();
            hasStaleFiles = false;
        }
        for (var copy : copies.values()) {
            copySegment(copy, !copy.isActive, throttler);
            maybeList(copy);
        }
    }

    private void resume() {
        var listed = CopiedSegments.read(disk, future.path());
        for (var copy : copies.values()) {
            var file =
                    future.path()
                            .resolve(SegmentNames.of(copy.segment.baseOffset(), SegmentNames.LOG));
            var entry = listed.isEmpty() ? null : entryOf(copy);
            if (entry != null
                    && listed.contains(entry)
                    && disk.exists(file)
                    && disk.size(file) == copy.plannedBytes) {
                copy.entry = entry;
                copy.exists = true;
                copy.copiedBytes = copy.plannedBytes;
                copiedBytes.addAndGet(copy.plannedBytes);
                copiedEndOffset = copy.plannedEndOffset;
            }
        }
    }

    /// Returns null unless the original is closed and still as it was planned.
    private @Nullable String entryOf(SegmentCopy copy) {
        long base = copy.segment.baseOffset();
        var original = log.directory.resolve(SegmentNames.of(base, SegmentNames.LOG));
        try {
            var entry = CopiedSegments.entryOf(log.disk(), original);
            boolean isUnchanged =
                    log.disk().size(original) == copy.plannedBytes && copy.isOf(copy.segment);
            return isUnchanged && !copy.isActive ? entry : null;
        } catch (UncheckedIOException e) {
            if (log.disk().exists(original)) {
                throw e;
            }
            return null; // Retention or compaction has removed it.
        }
    }

    private void maybeList(SegmentCopy copy) {
        if (copy.entry == null && !copy.isActive && !copy.failed) {
            copy.entry = entryOf(copy);
            unlistedBytes += copy.plannedBytes;
            if (unlistedBytes >= BYTES_PER_LISTED_SEGMENT * copies.size()) {
                listCopiedSegments();
            }
        }
    }

    private void listCopiedSegments() {
        var entries =
                copies.values().stream().map(copy -> copy.entry).filter(Objects::nonNull).toList();
        if (entries.isEmpty() && !disk.exists(future.path().resolve(CopiedSegments.FILE))) {
            return;
        }
        CopiedSegments.write(disk, future.path(), entries);
        unlistedBytes = 0;
    }

    private void deleteStaleFiles() {
        var kept =
                new HashSet<>(List.of(FutureLog.FILE, PartitionMetadata.FILE, CopiedSegments.FILE));
        copies.forEach((base, copy) -> {
            if (copy.exists) {
                kept.add(SegmentNames.of(base, SegmentNames.LOG));
                INDEXES.forEach(suffix -> kept.add(SegmentNames.of(base, suffix)));
            }
        });
        for (var file : disk.list(future.path())) {
            if (!kept.contains(file)) {
                disk.delete(future.path().resolve(file));
            }
        }
    }

    /// Runs the planned round as the last one, and marks the copy as complete. The log stays
    /// usable.
    ///
    /// @throws UncheckedIOException on an error of either disk
    public void complete() {
        new LogFiles(log).writeAll();
        for (var copy : copies.values()) {
            copySegment(copy, true, _ -> {});
            if (copy.failed) {
                throw unreadable(copy);
            }
        }
        copyWhole(EpochCache.FILE);
        copyWhole(ExpiredOffsetFile.FILE);
        copyWhole(SegmentChecksums.MARKER);
        if (!copies.containsKey(log.logEndOffset())) {
            copyWhole(SegmentNames.of(log.logEndOffset(), SegmentNames.SNAPSHOT));
        }
        disk.delete(future.path().resolve(CopiedSegments.FILE));
        disk.syncDirectory(future.path());
        future.markComplete(
                new DirectoryCheckpoints.Offsets(
                        log.logStartOffset(),
                        log.logEndOffset(),
                        log.highWatermark(),
                        log.cleaning().cleanedUpTo()),
                log.recoveryLoss().endOffset());
    }

    /// Sets `failed` instead of throwing if the original is missing or short, because retention,
    /// compaction or a truncation may be the cause.
    private void copySegment(SegmentCopy copy, boolean withIndexes, IoThrottler limit) {
        long base = copy.segment.baseOffset();
        if (!copy.exists || copy.copiedBytes < copy.plannedBytes) {
            copy.exists = true;
            IoThrottler counting =
                    bytes -> {
                        copy.copiedBytes += bytes;
                        copiedBytes.addAndGet(bytes);
                        limit.maybeThrottle(bytes);
                    };
            copy.failed =
                    !copyRange(
                            SegmentNames.of(base, SegmentNames.LOG),
                            copy.copiedBytes,
                            copy.plannedBytes,
                            counting);
            copiedEndOffset = copy.plannedEndOffset;
        }
        if (withIndexes && !copy.hasIndexes && !copy.failed) {
            boolean copied = true;
            for (var suffix : INDEXES) {
                copied &= copyWhole(SegmentNames.of(base, suffix));
            }
            copy.hasIndexes = copied;
        }
    }

    /// Makes the copy equal to the original, which may not exist. Returns false if the original
    /// changed meanwhile.
    private boolean copyWhole(String file) {
        var original = log.directory.resolve(file);
        disk.delete(future.path().resolve(file));
        var source = log.disk();
        return !source.exists(original) || copyRange(file, 0, source.size(original), _ -> {});
    }

    /// Copies and syncs a range of a file. Returns false if the original is missing or ends early.
    private boolean copyRange(String file, long from, long to, IoThrottler limit) {
        var original = log.directory.resolve(file);
        var target = future.path().resolve(file);
        try (var in = log.disk().open(original);
                var out = disk.create(target)) {
            if (!transfer(in, out, from, to, limit)) {
                return false;
            }
            // Retention uses this time for records without a timestamp.
            disk.setLastModifiedMs(target, log.disk().lastModifiedMs(original));
            out.force(true);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot copy %s to %s: %s".formatted(original, target, e.getMessage()), e);
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof NoSuchFileException missing
                    && original.toString().equals(missing.getFile())) {
                return false;
            }
            throw e;
        }
    }

    private boolean transfer(FileChannel in, FileChannel out, long from, long to, IoThrottler limit)
            throws IOException {
        long syncedPosition = from;
        for (long position = from; position < to; ) {
            buffer.clear().limit((int) Math.min(BUFFER_BYTES, to - position));
            int count = in.read(buffer, position);
            if (count < 0) {
                return false;
            }
            buffer.flip();
            while (buffer.hasRemaining()) {
                position += out.write(buffer, position);
            }
            if (position - syncedPosition >= SYNC_BYTES) {
                out.force(false);
                syncedPosition = position;
            }
            limit.maybeThrottle(count);
        }
        return true;
    }
}
