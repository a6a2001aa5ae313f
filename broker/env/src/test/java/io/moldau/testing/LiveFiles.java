package io.moldau.testing;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;

/// Reads a directory that a running node changes. `Files.walk` fails there if the node renames a
/// temporary file between the listing of a directory and the reading of that file's attributes.
public final class LiveFiles {
    private LiveFiles() {}

    /// Returns the regular files below `directory`, sorted.
    public static List<Path> list(Path directory) throws IOException {
        var files = new ArrayList<Path>();
        Files.walkFileTree(
                directory,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (attributes.isRegularFile()) {
                            files.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException failure)
                            throws IOException {
                        if (failure instanceof NoSuchFileException && !file.equals(directory)) {
                            return FileVisitResult.CONTINUE;
                        }
                        throw failure;
                    }
                });
        files.sort(null);
        return files;
    }

    /// Copies the regular files below `directory` to `target`, except those that disappear first.
    public static Path copy(Path directory, Path target) throws IOException {
        for (var file : list(directory)) {
            var copy = target.resolve(directory.relativize(file).toString());
            Files.createDirectories(copy.getParent());
            try {
                Files.copy(file, copy);
            } catch (NoSuchFileException e) {
                if (!file.toString().equals(e.getFile())) {
                    throw e;
                }
            }
        }
        return target;
    }
}
