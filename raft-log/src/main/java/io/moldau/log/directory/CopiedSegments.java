package io.moldau.log.directory;

import io.moldau.env.Disk;
import io.moldau.log.layout.CheckpointFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/// The list of the closed segments that are whole and durable in a [FutureLog], so that a move
/// continues after a restart. A missing, corrupt or stale list only makes it copy more.
@NullMarked
final class CopiedSegments {
    static final String FILE = "copied-segments";

    private static final int TAIL_BYTES = 64 * 1024;

    private CopiedSegments() {}

    /// Identifies the content of an original segment. An append or a truncation changes its
    /// modification time, and compaction its size. Some file systems store that time coarsely, so
    /// the entry also has a checksum of the last bytes.
    static String entryOf(Disk disk, Path segment) {
        long modifiedMs = disk.lastModifiedMs(segment);
        try (var channel = disk.open(segment)) {
            long size = channel.size();
            var tail = ByteBuffer.allocate((int) Math.min(size, TAIL_BYTES));
            for (int count = 0; count >= 0 && tail.hasRemaining(); ) {
                count = channel.read(tail, size - tail.remaining());
            }
            var checksum = new CRC32C();
            checksum.update(tail.flip());
            return "%s %s %s %s"
                    .formatted(segment.getFileName(), size, modifiedMs, checksum.getValue());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + segment, e);
        }
    }

    static Set<String> read(Disk disk, Path directory) {
        return Set.copyOf(CheckpointFile.read(disk, directory.resolve(FILE)).orElse(List.of()));
    }

    static void write(Disk disk, Path directory, List<String> entries) {
        CheckpointFile.write(disk, directory.resolve(FILE), entries, true);
    }
}
