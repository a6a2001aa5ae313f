package io.moldau.broker.partition;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.moldau.env.AtomicFile;
import io.moldau.env.Disk;
import io.moldau.env.RateLimitedLogger;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The small files in which a node keeps what the elections after its next crash need to know. They
/// are next to the metadata log, so that they are copied, restored and lost with it.
///
/// A file has the CRC-32C of its other lines in its first line. Without a valid file, an election
/// waits for more replicas. Thread-safe.
///
/// @param writer runs tasks that block on the disk, one at a time
@NullMarked
public record RestartFiles(Disk disk, Path directory, Executor writer) {
    private static final Logger LOGGER = LoggerFactory.getLogger(RestartFiles.class);
    private static final RateLimitedLogger FAILURES = new RateLimitedLogger(LOGGER, Level.WARN);

    /// Returns no lines if the file is missing or corrupt.
    ///
    /// @throws UncheckedIOException if the file cannot be read
    List<String> read(String name) {
        var content = US_ASCII.decode(AtomicFile.read(disk, directory.resolve(name))).toString();
        var text = content.substring(content.indexOf('\n') + 1);
        return content.equals(withChecksum(text)) ? text.lines().toList() : List.of();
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
                var content = US_ASCII.encode(withChecksum(String.join("\n", lines) + "\n"));
                AtomicFile.replace(disk, file, content, true);
            }
            return true;
        } catch (UncheckedIOException e) {
            FAILURES.event(name)
                    .addKeyValue("file", file)
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to write a file for the elections after a crash");
            return false;
        }
    }

    private static String withChecksum(String text) {
        var crc = new CRC32C();
        crc.update(text.getBytes(US_ASCII));
        return HexFormat.of().toHexDigits((int) crc.getValue()) + '\n' + text;
    }
}
