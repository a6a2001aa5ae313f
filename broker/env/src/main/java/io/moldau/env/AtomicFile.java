package io.moldau.env;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// Reads small files, and replaces files atomically.
public final class AtomicFile {
    private static final int SIZE_MAX = 1 << 30;
    private static final int COPY_BUFFER_BYTES = 256 << 10;

    private AtomicFile() {}

    /// Replaces the content of the file with `content`.
    ///
    /// @param durable whether to fsync the file and its directory. If false, a machine crash may
    ///   leave the old content, the new content or an empty file, and the reader must handle all
    ///   three.
    public static void replace(Disk disk, Path file, ByteBuffer content, boolean durable) {
        replace(disk, file, channel -> writeFully(channel, content, 0), durable);
    }

    /// Writes the content of a new file.
    public interface Content {
        void writeTo(FileChannel channel) throws IOException;
    }

    public static void writeFully(FileChannel channel, ByteBuffer bytes, long position)
            throws IOException {
        for (long at = position; bytes.hasRemaining(); ) {
            at += channel.write(bytes, at);
        }
    }

    /// Replaces the file with content that is too large for one buffer.
    public static void replace(Disk disk, Path file, Content content, boolean durable) {
        var temporary = file.resolveSibling(file.getFileName() + ".tmp");
        disk.delete(temporary);
        try (FileChannel channel = disk.create(temporary)) {
            content.writeTo(channel);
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

    /// Durably replaces `target` with the first `bytesMax` bytes of `source`, which may be the same
    /// file and of any size. Open descriptors and other hard links still refer to the old file.
    public static void copy(Disk disk, Path source, Path target, long bytesMax) {
        var temporary = target.resolveSibling(target.getFileName() + ".tmp");
        disk.delete(temporary);
        try (var in = disk.open(source);
                var out = disk.create(temporary)) {
            long bytes = Math.min(bytesMax, in.size());
            var buffer = ByteBuffer.allocate((int) Math.min(bytes, COPY_BUFFER_BYTES));
            for (long position = 0; position < bytes; ) {
                buffer.clear().limit((int) Math.min(buffer.capacity(), bytes - position));
                if (in.read(buffer, position) < 0) {
                    throw new IOException("the file ends at byte " + position);
                }
                for (buffer.flip(); buffer.hasRemaining(); ) {
                    position += out.write(buffer, position);
                }
            }
            out.force(true);
        } catch (IOException e) {
            disk.delete(temporary);
            throw new UncheckedIOException("cannot copy " + source, e);
        }
        disk.rename(temporary, target);
        disk.syncDirectory(target.getParent());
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
