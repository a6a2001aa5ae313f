package io.moldau.broker.internode;

import io.moldau.env.DurableFiles;
import io.moldau.quorum.bootstrap.StoredMembership;
import io.moldau.quorum.common.QuorumStartException;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The protection of the inter-node port at this node's last start. It is stored in the file
/// `port-protection` of the quorum directory, which released versions ignore.
public enum PeerProtectionHistory {
    /// The node belongs to no cluster yet.
    NEW,
    /// The node bootstrapped a single-node cluster, and no other node has joined.
    ALONE,
    /// The node is a cluster member and the file does not exist, so the other nodes may expect no
    /// protection.
    OPEN,
    /// The port needed protection and had none, so it was closed or on loopback.
    CONFINED,
    /// TLS without client certificates.
    ENCRYPTED,
    /// Other nodes had to authenticate.
    AUTHENTICATED;

    private static final String FILE = "port-protection";

    /// Reads the history without writing anything.
    ///
    /// @throws UncheckedIOException if a file cannot be read
    /// @throws IllegalStateException if a file is corrupt
    public static PeerProtectionHistory read(Path quorumDirectory) {
        if (StoredMembership.read(quorumDirectory)
                .flatMap(StoredMembership::membership)
                .isEmpty()) {
            return belongsToCluster(quorumDirectory) ? ALONE : NEW;
        }
        // Content that is not understood counts as the strictest value.
        return text(quorumDirectory.resolve(FILE))
                .map(text ->
                        Stream.of(CONFINED, ENCRYPTED)
                                .filter(history -> history.text().equals(text))
                                .findFirst()
                                .orElse(AUTHENTICATED))
                .orElse(OPEN);
    }

    /// Returns true if the port had or needed protection at the last start, even of a single node.
    public static boolean wasProtected(Path quorumDirectory) {
        return Files.exists(quorumDirectory.resolve(FILE));
    }

    /// Gives the history to a quorum directory that replaces another.
    public static void copy(Path from, Path to) throws IOException {
        var text = text(from.resolve(FILE));
        if (text.isPresent()) {
            DurableFiles.write(to.resolve(FILE), text.get());
        }
    }

    private static boolean belongsToCluster(Path quorumDirectory) {
        try {
            return QuorumIdentity.find(quorumDirectory).map(QuorumIdentity::clusterId).isPresent();
        } catch (QuorumStartException corrupt) {
            throw new IllegalStateException(corrupt.getMessage(), corrupt);
        } catch (IOException unreadable) {
            throw unreadable(quorumDirectory, unreadable);
        }
    }

    private static UncheckedIOException unreadable(Path path, IOException cause) {
        return new UncheckedIOException(
                "%s cannot be read (%s): check its permissions".formatted(path, cause), cause);
    }

    private static Optional<String> text(Path file) {
        if (Files.isRegularFile(file.getParent()) || Files.notExists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Files.readString(file));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException unreadable) {
            throw unreadable(file, unreadable);
        }
    }

    private String text() {
        return name().toLowerCase(Locale.ROOT) + "\n";
    }

    /// Stores this value for the next start. It is durable on return.
    ///
    /// @throws UncheckedIOException if it cannot be written
    public void write(Path quorumDirectory) {
        var file = quorumDirectory.resolve(FILE);
        var wanted = this == OPEN ? Optional.<String>empty() : Optional.of(text());
        if (text(file).equals(wanted)) {
            return;
        }
        try {
            if (wanted.isEmpty()) {
                Files.delete(file);
                DurableFiles.sync(quorumDirectory);
            } else {
                DurableFiles.write(file, text());
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(
                    "%s cannot be written (%s): check the disk".formatted(file, failed), failed);
        }
    }
}
