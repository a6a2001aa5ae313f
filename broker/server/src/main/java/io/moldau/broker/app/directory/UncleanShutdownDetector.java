package io.moldau.broker.app.directory;

import io.moldau.env.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Determines whether the last shutdown may have lost records that this node had acknowledged.
///
/// A process crash loses nothing: written data is in the page cache and reaches the disk
/// eventually. Only a machine failure can lose the tail of a log. The kernel's boot id
/// distinguishes the two cases. Without a boot id, every unclean shutdown counts as data loss.
public final class UncleanShutdownDetector {
    private static final Logger LOGGER = LoggerFactory.getLogger(UncleanShutdownDetector.class);

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final String FILE = "boot.id";

    private UncleanShutdownDetector() {}

    /// Returns empty if the operating system does not report it.
    public static Optional<String> bootId() {
        try {
            return Optional.of(Files.readString(BOOT_ID).strip());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Returns true if the machine has kept running since the node last registered.
    static boolean isSameBoot(Path directory) {
        try {
            var file = directory.resolve(FILE);
            return Files.isReadable(BOOT_ID)
                    && Files.exists(file)
                    && Files.readString(file).strip().equals(Files.readString(BOOT_ID).strip());
        } catch (IOException e) {
            LOGGER.atWarn()
                    .setCause(e)
                    .log(
                            "failed to read the boot id; cannot determine whether the machine was"
                                    + " restarted");
            return false;
        }
    }

    /// Makes the next start assume a loss, unless it follows a clean shutdown or [#recordBootId].
    static void forgetBootId(Path directory) {
        try {
            if (Files.deleteIfExists(directory.resolve(FILE))) {
                DurableFiles.sync(directory);
            }
        } catch (IOException e) {
            LOGGER.atWarn().setCause(e).log("failed to delete the boot id");
        }
    }

    /// Stores the current boot id. Must be called only after the registration has reported any data
    /// loss to the cluster: a node that is killed before that must report it again.
    static void recordBootId(Path directory) {
        try {
            if (Files.isReadable(BOOT_ID)) {
                Files.writeString(
                        directory.resolve(FILE), Files.readString(BOOT_ID).strip() + "\n");
            }
        } catch (IOException e) {
            LOGGER.atWarn().setCause(e).log("failed to store the boot id");
        }
    }
}
