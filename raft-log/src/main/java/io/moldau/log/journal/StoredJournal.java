package io.moldau.log.journal;

import static io.moldau.log.journal.JournalFormat.BLOCK_BYTES;
import static io.moldau.log.journal.JournalFormat.FRAME_HEADER_BYTES;

import io.moldau.env.Disk;
import io.moldau.log.layout.PartitionDirectoryName;
import io.moldau.log.segment.ByteSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/// Reads the journal that a process has left in a log directory, without changing a file. Not
/// thread-safe.
@NullMarked
public final class StoredJournal {
    /// @param positions those of the valid frames
    private record StoredFile(Path path, long salt, long firstSequence, List<Integer> positions) {}

    private final Disk disk;
    private final Path root;
    private final List<StoredFile> files = new ArrayList<>();
    private final List<Long> sequences = new ArrayList<>();
    private ByteBuffer frame = ByteBuffer.allocate(BLOCK_BYTES);
    private boolean hasInvalidFrame;

    /// Finds the valid frames.
    ///
    /// @throws UncheckedIOException if a file is unreadable, as do all other methods
    public StoredJournal(Disk disk, Path root) {
        this.disk = disk;
        this.root = root;
        for (var name : disk.list(root)) {
            JournalFormat.saltOf(name).ifPresent(salt -> scan(root.resolve(name), salt));
        }
        files.sort(Comparator.comparingLong(StoredFile::firstSequence));
    }

    /// An invalid last frame is a torn write, which no acknowledgement depends on. An invalid frame
    /// before a valid one is corruption.
    private void scan(Path path, long salt) {
        var positions = new ArrayList<Integer>();
        int first = sequences.size();
        long size = Math.min(disk.size(path), 1 << 30);
        read(
                path,
                source -> {
                    int expected = 0;
                    for (int at = 0; at < size; ) {
                        if (readFrame(source, at, salt)) {
                            hasInvalidFrame |= at != expected;
                            positions.add(at);
                            sequences.add(JournalFormat.sequenceOf(frame));
                            at += JournalFormat.padded(frame.limit());
                            expected = at;
                        } else {
                            at += BLOCK_BYTES;
                        }
                    }
                });
        long firstSequence = positions.isEmpty() ? Long.MAX_VALUE : sequences.get(first);
        files.add(new StoredFile(path, salt, firstSequence, positions));
    }

    private void read(Path path, Consumer<ByteSource> reader) {
        try (var channel = disk.open(path)) {
            reader.accept(ByteSource.of(channel));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path, e);
        }
    }

    private boolean readFrame(ByteSource source, int position, long salt) {
        if (source.read(frame.clear().limit(FRAME_HEADER_BYTES), position) < FRAME_HEADER_BYTES) {
            return false;
        }
        int length = JournalFormat.lengthOf(frame, salt);
        if (length < 0) {
            return false;
        }
        if (length > frame.capacity()) {
            frame = ByteBuffer.allocate(Integer.highestOneBit(length) * 2);
        }
        return source.read(frame.clear().limit(length), position) == length
                && JournalFormat.hasValidCrc(frame);
    }

    /// Returns the files, with the oldest frames first.
    List<Path> files() {
        return files.stream().map(StoredFile::path).toList();
    }

    /// Returns false if a frame is missing or corrupt although a later one was written.
    boolean isIntact() {
        var numbers = sequences.stream().mapToLong(Long::longValue).distinct().summaryStatistics();
        return !hasInvalidFrame
                && (sequences.isEmpty()
                        || numbers.getMax() - numbers.getMin() + 1 == numbers.getCount());
    }

    /// Passes the entries that still apply to `action` in order, each with its segment file. The
    /// entry's bytes are valid only during the call.
    void forEachEntry(BiConsumer<Path, JournalFormat.Entry> action) {
        if (sequences.isEmpty()) {
            return;
        }
        var segments = findSegments();
        for (var file : files) {
            read(
                    file.path(),
                    source -> {
                        for (int position : file.positions()) {
                            if (readFrame(source, position, file.salt())) {
                                visitFrame(segments, action);
                            } else {
                                hasInvalidFrame = true;
                            }
                        }
                    });
        }
    }

    private void visitFrame(
            Map<Long, List<Path>> segments, BiConsumer<Path, JournalFormat.Entry> action) {
        frame.position(FRAME_HEADER_BYTES);
        while (frame.hasRemaining()) {
            var entry = JournalFormat.nextEntry(frame);
            segments.getOrDefault(entry.segmentId(), List.of())
                    .forEach(segment -> action.accept(segment, entry));
        }
    }

    /// Finds the segments by their markers, also in a directory that was renamed or copied.
    private Map<Long, List<Path>> findSegments() {
        var segments = new HashMap<Long, List<Path>>();
        for (var name : disk.list(root)) {
            var directory = root.resolve(name);
            var names = filesOfLog(name);
            for (var file : names) {
                var marker = JournalFormat.markerOf(file);
                if (marker != null && names.contains(marker.segmentName())) {
                    segments.computeIfAbsent(marker.id(), _ -> new ArrayList<>())
                            .add(directory.resolve(marker.segmentName()));
                }
            }
        }
        return segments;
    }

    private List<String> filesOfLog(String name) {
        var directory = root.resolve(name);
        try {
            return PartitionDirectoryName.isDeleted(name) || !disk.isDirectory(directory)
                    ? List.of()
                    : disk.list(directory);
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof AccessDeniedException
                    && PartitionDirectoryName.parse(name).isEmpty()) {
                return List.of(); // Such as lost+found.
            }
            throw e;
        }
    }

    /// Returns the offset up to which a replay restores each log, by partition directory.
    public Map<Path, Long> endOffsets() {
        var ends = new HashMap<Path, Long>();
        forEachEntry(
                (segment, entry) -> ends.merge(segment.getParent(), entry.endOffset(), Math::max));
        return ends;
    }
}
