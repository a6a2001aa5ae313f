package io.moldau.log.layout;

import io.moldau.env.Disk;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file in a [StrayLog] with its log start offset, which the checkpoint of the log directory no
/// longer has. The first segment can hold deleted records below that offset.
@NullMarked
public final class StrayStartFile {
    private static final Logger LOGGER = LoggerFactory.getLogger(StrayStartFile.class);
    private static final String FILE = "stray-start-offset";

    private StrayStartFile() {}

    /// Returns 0 if there is no valid file.
    public static long read(Disk disk, Path directory) {
        var file = directory.resolve(FILE);
        if (!disk.exists(file)) {
            return 0;
        }
        var entries = CheckpointFile.parse(VerifiedFile.read(disk, file)).orElse(List.of());
        return entries.size() == 1 && entries.getFirst().matches("[0-9]{1,18}")
                ? Long.parseLong(entries.getFirst())
                : 0;
    }

    /// Call before the directory is renamed. A failure is only logged, because a log must be set
    /// aside on a full disk too.
    public static void write(Disk disk, Path directory, long startOffset) {
        if (startOffset <= 0 || !disk.exists(directory)) {
            return;
        }
        try {
            var text = CheckpointFile.format(List.of(Long.toString(startOffset)));
            VerifiedFile.write(disk, directory.resolve(FILE), text, true);
        } catch (UncheckedIOException e) {
            LOGGER.atWarn()
                    .addKeyValue("directory", directory)
                    .addKeyValue("offset", startOffset)
                    .addKeyValue("reason", e.getCause())
                    .log(
                            "failed to store the start offset of a stray; it may show deleted records");
        }
    }

    public static void delete(Disk disk, Path directory) {
        VerifiedFile.delete(disk, directory.resolve(FILE));
        disk.syncDirectory(directory);
    }
}
