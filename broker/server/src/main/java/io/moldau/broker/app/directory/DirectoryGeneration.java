package io.moldau.broker.app.directory;

import io.moldau.broker.app.exit.StartupException;
import io.moldau.env.AtomicFile;
import io.moldau.env.DiskErrorType;
import io.moldau.env.PinnedDisk;
import io.moldau.env.TextFile;
import io.moldau.quorum.bootstrap.DirectoryHistory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `generation.properties`: a counter in the metadata directory and in each log directory, used to
/// detect that one of them is an older copy than the others. It advances before and after the node
/// registers, and when it stops. The registration tells it to the cluster, which can therefore
/// detect that all of the directories are an older copy.
///
/// @param metadataId the id of the metadata directory that the directory was last used with
/// @param number the latest generation
/// @param completed the latest generation that a log directory must have to count as current
/// @param incarnations see [DirectoryHistory]
record DirectoryGeneration(Uuid metadataId, long number, long completed, List<Uuid> incarnations) {
    private static final Logger LOGGER = LoggerFactory.getLogger(DirectoryGeneration.class);

    static final String FILE = "generation.properties";

    /// Keeps the file within one sector.
    private static final int INCARNATIONS_MAX = 16;

    DirectoryGeneration(Uuid metadataId, long number, long completed) {
        this(metadataId, number, completed, List.of());
    }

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
                            Long.parseLong(values.get("completed")),
                            incarnationsIn(values)));
        } catch (IOException | IllegalArgumentException e) {
            throw StartupException.dataDirectory(
                    "%s cannot be read (%s): check its permissions, or delete it if it is corrupt"
                            .formatted(file, e.getMessage()),
                    e);
        }
    }

    /// Returns none if the list is corrupt, because an incomplete one would make the directory look
    /// like a copy. An earlier release omits it whenever it writes the file.
    private static List<Uuid> incarnationsIn(Map<String, String> values) {
        try {
            return Stream.of(values.getOrDefault("incarnations", "").split(",", -1))
                    .map(Uuid::fromString)
                    .toList();
        } catch (IllegalArgumentException missingOrCorrupt) {
            return List.of();
        }
    }

    DirectoryHistory history() {
        return new DirectoryHistory(number, incarnations);
    }

    /// Writes a generation above this one and `registered`, with a new incarnation id, to the
    /// metadata directory only. Returns empty if the write fails.
    ///
    /// @param registered the generation of the node's registration in its metadata
    Optional<DirectoryGeneration> beginRegistration(PinnedDisk quorum, long registered) {
        long next = Math.max(number, registered) + 1;
        // A directory that has caught up with later registrations cannot list those.
        var earlier = registered > number ? List.<Uuid>of() : incarnations;
        var latest =
                Stream.concat(earlier.stream(), Stream.of(DirectoryHistory.listedIncarnation(next)))
                        .skip(Math.max(0, earlier.size() + 1 - INCARNATIONS_MAX))
                        .toList();
        var started = new DirectoryGeneration(metadataId, next, completed, latest);
        return started.write(quorum) ? Optional.of(started) : Optional.empty();
    }

    /// Writes the next generation. The metadata directory is written first and last, so that a
    /// crash in between makes no directory look older than it is. A log directory that cannot be
    /// written becomes outdated, because nothing distinguishes it from its earlier copies.
    DirectoryGeneration advance(PinnedDisk quorum, List<PinnedDisk> logDirs) {
        var started = new DirectoryGeneration(metadataId, number + 1, completed, incarnations);
        if (!started.write(quorum)) {
            return this;
        }
        var next =
                new DirectoryGeneration(metadataId, started.number, started.number, incarnations);
        logDirs.forEach(next::write);
        return next.write(quorum) ? next : started;
    }

    /// Returns false instead of throwing, because a node must be able to start and stop on a full
    /// disk.
    private boolean write(PinnedDisk directory) {
        var ids = incarnations.stream().map(Uuid::toString).collect(Collectors.joining(","));
        var text =
                """
                metadata.directory.id=%s
                generation=%s
                completed=%s
                incarnations=%s
                """
                        .formatted(metadataId, number, completed, ids);
        try {
            store(directory, StandardCharsets.UTF_8.encode(text));
            return true;
        } catch (UncheckedIOException e) {
            LOGGER.atWarn()
                    .addKeyValue("directory", directory.root())
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to write generation.properties");
            return false;
        }
    }

    private static void store(PinnedDisk directory, ByteBuffer content) {
        var file = directory.root().resolve(FILE);
        try {
            AtomicFile.replace(directory, file, content.duplicate(), true);
        } catch (UncheckedIOException e) {
            if (DiskErrorType.of(e) != DiskErrorType.FULL || !directory.exists(file)) {
                throw e;
            }
            overwrite(directory, file, content);
        }
    }

    /// Needs no free space, unless the file system copies on write. The content fits in one sector.
    private static void overwrite(PinnedDisk directory, Path file, ByteBuffer content) {
        try (var channel = directory.open(file)) {
            while (content.hasRemaining()) {
                channel.write(content, content.position());
            }
            channel.truncate(content.limit());
            channel.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }
}
