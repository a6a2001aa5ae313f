package io.moldau.cli.node;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Collectors;

/// The directory with the class caches of all executables and JVMs of a user.
final class CacheDirectory {
    private static final Duration STALE_LOCK_AGE = Duration.ofMinutes(10);

    /// Each file has up to 100 MB, and each build of Moldau has up to three.
    static final int FILES_MAX = 9;

    private CacheDirectory() {}

    /// Prepares the creation of a cache file, and deletes the oldest ones to make room. The caller
    /// deletes [#lockOf] afterwards.
    ///
    /// @return false if another process is creating the file
    static boolean tryLock(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        var lock = lockOf(file);
        try {
            Files.createFile(lock);
        } catch (FileAlreadyExistsException held) {
            var lockedAt = Files.getLastModifiedTime(lock).toInstant();
            if (lockedAt.isBefore(Instant.now().minus(STALE_LOCK_AGE))) {
                Files.deleteIfExists(lock); // The lock's owner was killed; the next start retries.
            }
            return false;
        }
        deleteOldest(file.getParent());
        return true;
    }

    static Path lockOf(Path file) {
        return file.resolveSibling(file.getFileName() + ".lock");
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
