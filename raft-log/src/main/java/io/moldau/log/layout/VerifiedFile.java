package io.moldau.log.layout;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.env.AtomicFile;
import io.moldau.env.ChecksummedText;
import io.moldau.env.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A text file whose format has no checksum, with a copy that is a [ChecksummedText].
///
/// The copy is `<name>.tmp`. Kafka and all versions of Moldau replace such a file by writing to
/// that name and renaming it, so a copy never outlives the content that it belongs to. It is not
/// synced: without a valid copy, the file is used as it is.
@NullMarked
public final class VerifiedFile {
    public static final String COPY_SUFFIX = ".tmp";

    private static final Logger LOGGER = LoggerFactory.getLogger(VerifiedFile.class);

    private VerifiedFile() {}

    /// See [AtomicFile#replace].
    public static void write(Disk disk, Path file, String text, boolean durable) {
        AtomicFile.replace(disk, file, UTF_8.encode(text), durable);
        try (var copy = disk.create(copyOf(file))) {
            AtomicFile.writeFully(copy, ChecksummedText.encode(text), 0);
        } catch (IOException | UncheckedIOException e) {
            LOGGER.atDebug()
                    .addKeyValue("file", copyOf(file))
                    .setCause(e)
                    .log("failed to write the copy of a file");
        }
    }

    /// Returns the text that was written, or an empty one if the file does not exist.
    public static String read(Disk disk, Path file) {
        var text = UTF_8.decode(AtomicFile.read(disk, file)).toString();
        var written = ChecksummedText.decode(AtomicFile.read(disk, copyOf(file))).orElse(text);
        if (written.equals(text) || !disk.exists(file)) {
            return text;
        }
        LOGGER.atWarn()
                .addKeyValue("file", file)
                .addKeyValue("copy", copyOf(file))
                .log(
                        "file has changed since it was written; using its copy, which must be"
                                + " deleted for an edit to take effect");
        return written;
    }

    public static void delete(Disk disk, Path file) {
        disk.delete(copyOf(file));
        disk.delete(file);
    }

    private static Path copyOf(Path file) {
        return file.resolveSibling(file.getFileName() + COPY_SUFFIX);
    }
}
