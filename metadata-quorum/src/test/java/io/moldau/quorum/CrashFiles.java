package io.moldau.quorum;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Captures and finds the files that a `kill -9` would leave behind.
final class CrashFiles {
    private CrashFiles() {}

    /// Copies the directory of a running quorum.
    static Path copyOf(Path running, Path target) throws IOException {
        for (var source : files(running)) {
            var copy = target.resolve(running.relativize(source).toString());
            Files.createDirectories(copy.getParent());
            Files.copy(source, copy);
        }
        return target;
    }

    /// Returns every file below `directory`.
    static List<Path> files(Path directory) throws IOException {
        try (var all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    /// Returns the first file below `directory` whose name starts with `prefix`.
    static Path file(Path directory, String prefix) throws IOException {
        return files(directory).stream()
                .filter(file -> file.getFileName().toString().startsWith(prefix))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + prefix + " in " + directory));
    }

    /// Returns the file in which Ratis stores its term and vote.
    static Path voteOf(Path directory) throws IOException {
        return files(directory).stream()
                .filter(file -> file.getFileName().toString().equals("raft-meta"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no raft-meta file in " + directory));
    }
}
