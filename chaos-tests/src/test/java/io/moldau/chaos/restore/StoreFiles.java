package io.moldau.chaos.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// The files of a `file:` store.
final class StoreFiles {
    private StoreFiles() {}

    static List<Path> list(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    static Path copy(Path from, Path to) throws IOException {
        for (var file : list(from)) {
            var target = to.resolve(from.relativize(file));
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
        }
        return to;
    }

    /// Returns the checksum and the time of each file.
    static Map<Path, String> fingerprints(Path directory) throws IOException {
        var fingerprints = new TreeMap<Path, String>();
        for (var file : list(directory)) {
            fingerprints.put(
                    file,
                    Arrays.hashCode(Files.readAllBytes(file))
                            + " "
                            + Files.getLastModifiedTime(file));
        }
        return fingerprints;
    }

    static String writeKey(Path file) throws IOException {
        return Files.writeString(file, UUID.randomUUID() + "\n").toString();
    }
}
