package io.moldau.broker.kafkaimport;

import io.moldau.broker.config.ClientProtection;
import io.moldau.env.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// The file `kafka-protection` of the quorum directory: the protection that Kafka's metadata showed
/// for the imported node. It applies until the node has registered.
@NullMarked
public final class ImportedProtection {
    private static final String FILE = "kafka-protection";

    private ImportedProtection() {}

    static void write(Path quorumDirectory, ClientProtection protection) throws IOException {
        DurableFiles.write(quorumDirectory.resolve(FILE), protection.text() + "\n");
    }

    /// Returns empty if the node was not imported by a version that writes the file.
    public static Optional<ClientProtection> read(Path quorumDirectory) throws IOException {
        var file = quorumDirectory.resolve(FILE);
        return Files.exists(file)
                ? Optional.of(ClientProtection.parse(Files.readString(file)))
                : Optional.empty();
    }
}
