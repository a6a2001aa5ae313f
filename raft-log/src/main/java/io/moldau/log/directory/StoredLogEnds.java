package io.moldau.log.directory;

import io.moldau.env.Disk;
import io.moldau.log.journal.StoredJournal;
import io.moldau.log.layout.OffsetCheckpoint;
import io.moldau.log.layout.PartitionDirectoryName;
import io.moldau.log.layout.PartitionMetadata;
import io.moldau.log.segment.BatchScanner;
import io.moldau.log.segment.ByteSource;
import io.moldau.log.segment.SegmentNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Finds the offsets at which the logs of a stopped node will continue, without changing a file.
/// Not thread-safe.
@NullMarked
public final class StoredLogEnds {
    private static final int BUFFER_BYTES = 64 * 1024;

    private record StoredLog(
            Path directory, long startOffset, long recoveryPoint, long journaledEnd) {}

    private final Disk disk;
    private final Map<LogName, StoredLog> logs = new HashMap<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private boolean isComplete = true;

    /// @param roots the node's log directories
    public StoredLogEnds(Disk disk, List<Path> roots) {
        this.disk = disk;
        for (var root : roots) {
            try {
                list(root);
            } catch (UncheckedIOException _) {
                isComplete = false;
            }
        }
    }

    private void list(Path root) {
        var starts = OffsetCheckpoint.read(disk, root.resolve(OffsetCheckpoint.LOG_STARTS));
        var flushed = OffsetCheckpoint.read(disk, root.resolve(OffsetCheckpoint.RECOVERY_POINTS));
        var journaled = new StoredJournal(disk, root).endOffsets();
        for (var name : disk.list(root)) {
            var parsed =
                    PartitionDirectoryName.parse(name)
                            .or(() -> PartitionDirectoryName.parseNumbered(name));
            var directory = root.resolve(name);
            if (parsed.isPresent() && disk.isDirectory(directory)) {
                TopicPartition partition = parsed.get();
                logs.put(
                        new LogName(partition, PartitionMetadata.read(disk, directory)),
                        new StoredLog(
                                directory,
                                starts.getOrDefault(partition, 0L),
                                flushed.getOrDefault(partition, 0L),
                                journaled.getOrDefault(directory, 0L)));
            }
        }
    }

    /// Returns the lower of `limit` and the log end offset, which is 0 if the node has no such log.
    /// Empty if the log may be in a directory that is unreadable.
    ///
    /// @throws UncheckedIOException if a segment is unreadable
    public OptionalLong endOffset(LogName name, long limit) {
        var log = logs.get(name);
        if (log == null) {
            return isComplete ? OptionalLong.of(0) : OptionalLong.empty();
        }
        long[] bases =
                disk.list(log.directory()).stream()
                        .mapToLong(file -> SegmentNames.parse(file, SegmentNames.LOG))
                        .filter(base -> base >= 0)
                        .sorted()
                        .toArray();
        long end =
                bases.length > 0 && limit <= log.recoveryPoint() ? limit : recoveredEnd(log, bases);
        long floor = Math.max(log.startOffset(), log.journaledEnd());
        return OptionalLong.of(Math.min(limit, Math.max(end, floor)));
    }

    /// As in recovery, the log ends at the first invalid batch or missing segment after the
    /// recovery point.
    private long recoveredEnd(StoredLog log, long[] bases) {
        int first = bases.length - 1;
        while (first > 0 && bases[first] > log.recoveryPoint()) {
            first--;
        }
        long end = first < 0 ? 0 : bases[first];
        for (int i = Math.max(first, 0); i < bases.length && bases[i] <= end; i++) {
            var file = log.directory().resolve(SegmentNames.of(bases[i], SegmentNames.LOG));
            try (var channel = disk.open(file)) {
                var batches =
                        new BatchScanner(ByteSource.of(channel), buffer, 0, channel.size(), false);
                while (batches.next()
                        && batches.baseOffset() >= end
                        && (batches.lastOffset() < log.recoveryPoint() || batches.verifyCrc())) {
                    end = batches.lastOffset() + 1;
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read " + file, e);
            }
        }
        return end;
    }
}
