package io.moldau.env;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// Reads and atomically replaces small files.
public final class AtomicFile {
    private static final int SIZE_MAX = 1 << 30;

    private AtomicFile() {}

    /// Replaces the content of the file with `content`.
    ///
    /// @param durable whether to fsync the file and its directory. If false, a machine crash may
    ///   leave the old content, the new content or an empty file, and the reader must handle all
    ///   three.
    public static void replace(Disk disk, Path file, ByteBuffer content, boolean durable) {
        var temporary = file.resolveSibling(file.getFileName() + ".tmp");
        disk.delete(temporary);
        try (FileChannel channel = disk.create(temporary)) {
            long position = 0;
            while (content.hasRemaining()) {
                position += channel.write(content, position);
            }
            if (durable) {
                channel.force(true);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + temporary, e);
        }
        disk.rename(temporary, file);
        if (durable) {
            disk.syncDirectory(file.getParent());
        }
    }

    /// Fsyncs the content of the file, but not its directory entry.
    public static void force(Disk disk, Path file) {
        try (FileChannel channel = disk.open(file)) {
            channel.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot flush " + file, e);
        }
    }

    /// Returns the content of the file, or an empty buffer if the file does not exist.
    public static ByteBuffer read(Disk disk, Path file) {
        if (!disk.exists(file)) {
            return ByteBuffer.allocate(0);
        }
        try (FileChannel channel = disk.open(file)) {
            var content = ByteBuffer.allocate((int) Math.min(channel.size(), SIZE_MAX));
            while (content.hasRemaining() && channel.read(content, content.position()) >= 0) {
                // Read until the buffer is full or the file ends.
            }
            return content.flip();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
