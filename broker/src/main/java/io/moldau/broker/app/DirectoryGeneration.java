package io.moldau.broker.app;

import io.moldau.env.DurableFiles;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `generation.properties`: a counter in the metadata directory and in each log directory, used to
/// detect that one of them is an older copy than the others. It advances when the node has
/// registered and when it stops.
///
/// @param metadataId the id of the metadata directory that the directory was last used with
/// @param number the latest generation
/// @param completed the latest generation that was written to all online log directories
record DirectoryGeneration(Uuid metadataId, long number, long completed) {
    private static final Logger LOGGER = LoggerFactory.getLogger(DirectoryGeneration.class);
    static final String FILE = "generation.properties";

    /// Returns empty for a new directory, and for one written by an earlier release.
    static Optional<DirectoryGeneration> read(Path directory) {
        var file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            var values = TextFile.properties(file);
            return Optional.of(
                    new DirectoryGeneration(
                            Uuid.fromString(values.getOrDefault("metadata.directory.id", "")),
                            Long.parseLong(values.get("generation")),
                            Long.parseLong(values.get("completed"))));
        } catch (IOException | IllegalArgumentException e) {
            throw new StartupException(
                    ExitReason.DATA_DIRECTORY,
                    "%s cannot be read (%s): check its permissions, or delete it if it is corrupt"
                            .formatted(file, e.getMessage()),
                    e);
        }
    }

    /// Writes the next generation. The metadata directory is written first and last, so that a
    /// crash or a failed write in between makes no directory look older than it is.
    DirectoryGeneration advance(Path quorum, List<Path> logDirs) {
        var started = new DirectoryGeneration(metadataId, number + 1, completed);
        if (!started.write(quorum)) {
            return this;
        }
        var next = new DirectoryGeneration(metadataId, started.number, started.number);
        boolean written = true;
        for (var directory : logDirs) {
            written &= next.write(directory);
        }
        return written && next.write(quorum) ? next : started;
    }

    /// Returns false instead of throwing, because a node must be able to start and stop on a full
    /// disk.
    private boolean write(Path directory) {
        var text =
                """
                metadata.directory.id=%s
                generation=%s
                completed=%s
                """
                        .formatted(metadataId, number, completed);
        try {
            DurableFiles.write(directory.resolve(FILE), text);
            return true;
        } catch (IOException e) {
            LOGGER.atWarn()
                    .addKeyValue("directory", directory)
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to write generation.properties");
            return false;
        }
    }
}
