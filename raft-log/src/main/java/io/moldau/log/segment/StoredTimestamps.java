package io.moldau.log.segment;

import io.moldau.env.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/// Reads the age of a log that is not open, without changing a file.
@NullMarked
public final class StoredTimestamps {
    private static final int BUFFER_BYTES = 64 * 1024;

    private StoredTimestamps() {}

    /// Returns true if the log's first segment has records with timestamps, all before `timeMs`.
    ///
    /// @param directory of the log; it need not exist
    /// @throws UncheckedIOException if a file is unreadable
    public static boolean startsWithSegmentBefore(Path directory, long timeMs) {
        var disk = Disk.system();
        if (!disk.isDirectory(directory)) {
            return false;
        }
        var first =
                disk.list(directory).stream()
                        .mapToLong(file -> SegmentNames.parse(file, SegmentNames.LOG))
                        .filter(base -> base >= 0)
                        .min();
        if (first.isEmpty()) {
            return false;
        }
        var index = directory.resolve(SegmentNames.of(first.getAsLong(), SegmentNames.TIME_INDEX));
        var segment = directory.resolve(SegmentNames.of(first.getAsLong(), SegmentNames.LOG));
        try {
            return lastIndexedMs(disk, index) < timeMs && isBefore(disk, segment, timeMs);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + segment, e);
        }
    }

    /// Returns an offset from which retention deletes no record, if it deletes the segments whose
    /// timestamps are all before `timeMs`; 0 if none expires. It is higher than necessary if an
    /// index is incomplete, or a segment has no timestamps.
    ///
    /// @throws UncheckedIOException if a file is unreadable
    public static long expiredEnd(Disk disk, Path directory, long timeMs) {
        var bases =
                disk.list(directory).stream()
                        .mapToLong(file -> SegmentNames.parse(file, SegmentNames.LOG))
                        .filter(base -> base >= 0)
                        .sorted()
                        .toArray();
        long keptMs = Math.max(0, timeMs);
        long end = 0;
        try {
            for (int i = 0; i < bases.length; i++) {
                var index = directory.resolve(SegmentNames.of(bases[i], SegmentNames.TIME_INDEX));
                if (lastIndexedMs(disk, index) >= keptMs) {
                    break;
                }
                // Only the index of the active segment normally lacks the largest timestamp.
                var segment = directory.resolve(SegmentNames.of(bases[i], SegmentNames.LOG));
                end =
                        i + 1 < bases.length
                                ? bases[i + 1]
                                : Math.max(end, endIfBefore(disk, segment, keptMs));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + directory, e);
        }
        return end;
    }

    /// Returns the segment's end offset, or 0 if it is empty or reaches `timeMs`.
    private static long endIfBefore(Disk disk, Path segment, long timeMs) throws IOException {
        try (var channel = disk.open(segment)) {
            var buffer = ByteBuffer.allocate(BUFFER_BYTES);
            var batch = new BatchScanner(ByteSource.of(channel), buffer, 0, channel.size(), false);
            long end = 0;
            while (batch.next()) {
                if (batch.maxTimestamp() >= timeMs) {
                    return 0;
                }
                end = batch.lastOffset() + 1;
            }
            return end;
        }
    }

    /// Returns a lower bound of the segment's largest timestamp, which mostly saves the scan.
    private static long lastIndexedMs(Disk disk, Path index) throws IOException {
        if (!disk.exists(index)) {
            return -1;
        }
        try (var channel = disk.open(index)) {
            var entry = ByteBuffer.allocate(Long.BYTES);
            long at = (channel.size() / TimeIndex.ENTRY_BYTES - 1) * TimeIndex.ENTRY_BYTES;
            return at >= 0 && channel.read(entry, at) == Long.BYTES ? entry.getLong(0) : -1;
        }
    }

    private static boolean isBefore(Disk disk, Path segment, long timeMs) throws IOException {
        try (var channel = disk.open(segment)) {
            var buffer = ByteBuffer.allocate(BUFFER_BYTES);
            var batch = new BatchScanner(ByteSource.of(channel), buffer, 0, channel.size(), false);
            long largestMs = -1;
            while (largestMs < timeMs && batch.next()) {
                largestMs = Math.max(largestMs, batch.maxTimestamp());
            }
            return largestMs >= 0 && largestMs < timeMs;
        }
    }
}
