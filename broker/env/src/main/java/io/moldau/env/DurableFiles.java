package io.moldau.env;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// File operations whose result survives a power failure once they return.
public final class DurableFiles {
    private DurableFiles() {}

    /// Creates the missing directories of a path and syncs the parent of each.
    public static void createDirectories(Path directory) throws IOException {
        var absolute = directory.toAbsolutePath();
        var parent = absolute.getParent();
        if (parent == null || Files.isDirectory(absolute)) {
            return;
        }
        createDirectories(parent);
        Files.createDirectories(absolute);
        sync(parent);
    }

    /// Replaces a file atomically: a crash leaves the old content or the new.
    public static void write(Path file, String text) throws IOException {
        var content = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        try {
            AtomicFile.replace(Disk.system(), file.toAbsolutePath(), content, true);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /// Renames a file that is already synced, and syncs the directory.
    public static void rename(Path source, Path target) throws IOException {
        Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        sync(target.toAbsolutePath().getParent());
    }

    /// Syncs the content of a file, or the entries of a directory.
    public static void sync(Path path) throws IOException {
        try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
