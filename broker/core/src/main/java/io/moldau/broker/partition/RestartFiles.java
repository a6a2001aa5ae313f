package io.moldau.broker.partition;

import io.moldau.env.AtomicFile;
import io.moldau.env.ChecksummedText;
import io.moldau.env.Disk;
import io.moldau.env.RepetitionLimiter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The small files in which a node keeps what the elections after its next crash need to know. They
/// are next to the metadata log, so that they are copied, restored and lost with it.
///
/// Each file is a [ChecksummedText]. Without a valid file, an election waits for more replicas.
/// Thread-safe.
///
/// @param writer runs tasks that block on the disk, one at a time
@NullMarked
public record RestartFiles(Disk disk, Path directory, Executor writer) {
    private static final Logger LOGGER = LoggerFactory.getLogger(RestartFiles.class);

    /// Returns no lines if the file is missing or corrupt.
    ///
    /// @throws UncheckedIOException if the file cannot be read
    List<String> read(String name) {
        var content = AtomicFile.read(disk, directory.resolve(name));
        return ChecksummedText.decode(content).orElse("").lines().toList();
    }

    /// Replaces the file durably, or deletes it if there are no lines. Blocks.
    ///
    /// @return false if that has failed, after which the file has either content
    boolean write(String name, List<String> lines) {
        var file = directory.resolve(name);
        try {
            if (lines.isEmpty()) {
                disk.delete(file);
                disk.syncDirectory(directory);
            } else {
                var content = ChecksummedText.encode(String.join("\n", lines) + "\n");
                AtomicFile.replace(disk, file, content, true);
            }
            return true;
        } catch (UncheckedIOException e) {
            RepetitionLimiter.atWarn(
                            LOGGER, "failed to write a file for the elections after a crash", name)
                    .addKeyValue("file", file)
                    .addKeyValue("reason", e.getMessage())
                    .log();
            return false;
        }
    }
}
