package io.moldau.broker.partition;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/// A point-in-time copy of all files in a directory.
///
/// Restoring it after the node has stopped simulates a crash. A copy taken just before the stop
/// simulates `kill -9`, and an earlier copy simulates a power failure that loses unsynced writes.
final class DiskImage {
    private static final String LOCK = ".lock";

    private final Path directory;
    private final Map<Path, byte[]> files;

    private DiskImage(Path directory, Map<Path, byte[]> files) {
        this.directory = directory;
        this.files = files;
    }

    static DiskImage of(Path directory) {
        var files = new TreeMap<Path, byte[]>();
        try (var walk = Files.walk(directory)) {
            for (var file : walk.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith(LOCK)) {
                    files.put(directory.relativize(file), Files.readAllBytes(file));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new DiskImage(directory, files);
    }

    byte[] bytes(String file) {
        return files.get(Path.of(file)).clone();
    }

    /// Returns a copy in which one file has different content.
    DiskImage with(String file, byte[] content) {
        var changed = new TreeMap<>(files);
        changed.put(Path.of(file), content);
        return new DiskImage(directory, changed);
    }

    /// Replaces the directory's contents with this copy.
    void restore() {
        try {
            try (var walk = Files.walk(directory)) {
                for (var path : walk.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
            for (var file : files.entrySet()) {
                var path = directory.resolve(file.getKey());
                Files.createDirectories(path.getParent());
                Files.write(path, file.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
