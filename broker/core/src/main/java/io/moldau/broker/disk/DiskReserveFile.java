package io.moldau.broker.disk;

import io.moldau.env.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Random;

/// A file that reserves disk space. It is deleted when the disk fills up, so that the metadata log,
/// checkpoints and deletions can continue.
final class DiskReserveFile {
    static final String NAME = ".reserve";
    private static final int BLOCK_BYTES = 64 * 1024;

    private final Disk disk;
    private final Path file;
    private final long sizeBytes;

    DiskReserveFile(Disk disk, Path directory, long sizeBytes) {
        this.disk = disk;
        this.file = directory.resolve(NAME);
        this.sizeBytes = sizeBytes;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    boolean isAllocated() {
        return sizeBytes > 0 && disk.size(file) >= sizeBytes;
    }

    /// Allocates the file. The content is random, because some file systems do not store zeros.
    ///
    /// @throws UncheckedIOException if there is not enough space
    void allocate() {
        if (sizeBytes == 0 || isAllocated()) {
            return;
        }
        var block = ByteBuffer.allocate(BLOCK_BYTES);
        var random = new Random(sizeBytes);
        try (FileChannel channel = disk.create(file)) {
            for (long position = 0; position < sizeBytes; ) {
                random.nextBytes(block.array());
                block.clear().limit((int) Math.min(BLOCK_BYTES, sizeBytes - position));
                while (block.hasRemaining()) {
                    position += channel.write(block, position);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            disk.delete(file);
            throw e instanceof UncheckedIOException unchecked
                    ? unchecked
                    : new UncheckedIOException((IOException) e);
        }
    }

    void release() {
        disk.delete(file);
    }
}
