package io.moldau.testkit.internal;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/// The directory in which the JVMs of a user share the unpacked runtimes.
///
/// A JVM changes it only while it holds a file lock, which ends with that JVM. A runtime gets its
/// name when it is complete, so using one needs no lock.
///
/// @param comparesContent whether to check more than the sizes of the files, which delays a start
record RuntimeCache(Path directory, boolean comparesContent) {
    static final Duration UNUSED_AGE_MAX = Duration.ofDays(30);

    /// Returns the cache beside the launcher's.
    static RuntimeCache of(Map<String, String> environment) {
        var configured = environment.getOrDefault("XDG_CACHE_HOME", "");
        var variable = environment.getOrDefault("HOME", "");
        var home = variable.isEmpty() ? System.getProperty("user.home") : variable;
        var named = configured.isEmpty() ? "~/.cache" : configured;
        var base = named.startsWith("~/") ? Path.of(home, named.substring(2)) : Path.of(named);
        return new RuntimeCache(base.resolve("moldau").resolve("runtimes"), false);
    }

    RuntimeCache comparingContent() {
        return new RuntimeCache(directory, true);
    }

    /// Returns true if the runtime was unpacked, and differs from its jar.
    boolean hasDamaged(BundledRuntime runtime) {
        var unpacked = directory.resolve(runtime.id());
        return Files.isDirectory(unpacked) && !runtime.isIntactIn(unpacked);
    }

    private boolean isUsable(BundledRuntime runtime, Path unpacked) {
        return comparesContent ? runtime.isIntactIn(unpacked) : runtime.isUsableIn(unpacked);
    }

    /// Returns the directory of the runtime, which is unpacked if it is missing or damaged. Empty
    /// if the cache cannot be written, or if its file system does not allow programs.
    Optional<Path> provide(BundledRuntime runtime) {
        // The home directory of a user without an account is "?".
        if (!directory.isAbsolute()) {
            return Optional.empty();
        }
        var unpacked = directory.resolve(runtime.id());
        try {
            if (!isUsable(runtime, unpacked)) {
                unpackOnce(runtime, unpacked);
            }
        } catch (IOException | OverlappingFileLockException unusable) {
            return Optional.empty();
        }
        // Records the use. That fails in a read-only cache, from which nothing is deleted either.
        unpacked.toFile().setLastModified(System.currentTimeMillis());
        return Optional.of(unpacked);
    }

    private void unpackOnce(BundledRuntime runtime, Path unpacked) throws IOException {
        Files.createDirectories(directory);
        try (var lock = FileChannel.open(directory.resolve("lock"), CREATE, WRITE)) {
            lock.lock();
            if (isUsable(runtime, unpacked)) {
                return;
            }
            deleteUnused();
            var incomplete = directory.resolve("incomplete");
            delete(incomplete);
            try {
                runtime.unpackTo(incomplete);
                if (!runtime.isUsableIn(incomplete)) {
                    throw new IOException("cannot execute programs in " + directory);
                }
                delete(unpacked);
                Files.move(incomplete, unpacked, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                delete(incomplete);
            }
        }
    }

    private void deleteUnused() throws IOException {
        var oldest = Instant.now().minus(UNUSED_AGE_MAX);
        try (var entries = Files.list(directory)) {
            for (var runtime : entries.filter(Files::isDirectory).toList()) {
                if (Files.getLastModifiedTime(runtime).toInstant().isBefore(oldest)) {
                    delete(runtime);
                }
            }
        }
    }

    private static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (var files = Files.walk(tree)) {
                for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
