package io.moldau.quorum;

import io.moldau.env.DurableFiles;
import io.moldau.quorum.common.QuorumStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file that keeps a node with diverged metadata from starting again. After an automatic
/// restart it would otherwise serve clients and vote until the next comparison.
final class DivergenceMark {
    private static final Logger LOGGER = LoggerFactory.getLogger(DivergenceMark.class);
    private static final String FILE = "diverged";

    private DivergenceMark() {}

    static void write(Path directory, String reason) {
        try {
            DurableFiles.write(directory.resolve(FILE), reason + "\n");
        } catch (IOException failed) {
            LOGGER.atWarn().setCause(failed).log("failed to record that the metadata has diverged");
        }
    }

    /// @throws QuorumStartException if the directory has the file
    static void check(Path directory) throws IOException {
        var file = directory.resolve(FILE);
        if (Files.exists(file)) {
            throw new QuorumStartException(
                    "%s To compare the metadata again instead, delete %s."
                            .formatted(Files.readString(file).strip(), file));
        }
    }
}
