package io.moldau.cli.node;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Collectors;

/// The directory with the class caches of all executables and JVMs of a user.
final class CacheDirectory {
    private static final long FREE_BYTES_MIN = 500_000_000;

    /// Each file has up to 100 MB, and each build of Moldau has up to three.
    static final int FILES_MAX = 9;

    private CacheDirectory() {}

    /// Prepares the creation of a cache file, and deletes the oldest ones to make room. The
    /// operating system releases the lock if the process is killed.
    ///
    /// @return the lock, or empty if another process is creating a file of the same kind
    /// @throws IOException also if the disk is nearly full, because the JVM exits if it cannot
    ///   write an archive
    static Optional<Closeable> tryLock(Path file) throws IOException {
        var directory = Files.createDirectories(file.getParent());
        var lock = FileChannel.open(sibling(file, "lock"), CREATE, WRITE);
        try {
            if (lock.tryLock() == null) {
                lock.close();
                return Optional.empty();
            }
            deleteOldest(directory);
            if (Files.getFileStore(directory).getUsableSpace() < FREE_BYTES_MIN) {
                throw new IOException(
                        "%s has less than %s MB free"
                                .formatted(directory, FREE_BYTES_MIN / 1_000_000));
            }
            return Optional.of(lock);
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /// Returns the path of incomplete files. It belongs to the holder of the lock, and is the same
    /// for all versions, so that a later one replaces what a killed process has left.
    static Path workPathOf(Path file) {
        return sibling(file, "work");
    }

    private static Path sibling(Path file, String suffix) {
        var name = file.getFileName().toString();
        return file.resolveSibling(name.substring(name.lastIndexOf('.') + 1) + "." + suffix);
    }

    /// A process that uses a deleted cache keeps its mapping.
    private static void deleteOldest(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            var modified =
                    files.map(Path::toFile)
                            .filter(file -> file.getName().matches(".*[.](aot|jsa)"))
                            .collect(Collectors.toMap(file -> file, File::lastModified));
            modified.keySet().stream()
                    .sorted(Comparator.<File, Long>comparing(modified::get).reversed())
                    .skip(FILES_MAX - 1)
                    .forEach(File::delete);
        }
    }
}
