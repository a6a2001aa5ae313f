package io.moldau.quorum.bootstrap;

import io.moldau.env.DurableFiles;
import io.moldau.env.HostPort;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The contents of `membership.properties` in the metadata directory. The file is written before
/// the node reports its membership to any other node, so that a crash cannot undo a membership that
/// others rely on.
///
/// A single-node cluster that no node has joined needs no such file: `quorum.properties` is
/// sufficient.
///
/// @param membership empty until the node belongs to a cluster
public record StoredMembership(Uuid directoryId, Optional<NodeMembership> membership) {
    private static final String FILE = "membership.properties";
    private static final int PEER_PARTS = 3;
    private static final int INTER_NODE_PORT = 9094;

    /// The node's membership in its cluster.
    ///
    /// @param initialMembership the cluster id and the initial voters
    /// @param voters the voters when this node joined; used only until the quorum's log has a
    ///   configuration
    /// @param address this node's advertised address
    public record NodeMembership(
            int nodeId,
            InitialMembership initialMembership,
            List<ClusterPeer> voters,
            HostPort address) {
        public NodeMembership {
            voters = List.copyOf(voters);
        }

        public String clusterId() {
            return initialMembership.clusterId();
        }
    }

    /// Reads the file in `directory`; empty if there is none.
    ///
    /// @throws IllegalStateException if the file is corrupt; the message is for the operator
    public static Optional<StoredMembership> read(Path directory) {
        var file = directory.resolve(FILE);
        try {
            if (!Files.exists(file) || Files.size(file) == 0) {
                // The file is empty if the power failed during its first write.
                return Optional.empty();
            }
            var properties = new Properties();
            properties.load(new StringReader(Files.readString(file)));
            return Optional.of(parse(properties));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(file + " cannot be read", unreadable);
        } catch (IllegalArgumentException corrupt) {
            throw new IllegalStateException(
                    "%s is corrupt (%s): restore it, or give the node an empty data directory"
                            .formatted(file, corrupt.getMessage()),
                    corrupt);
        }
    }

    /// Reads the file in `directory`, or returns an instance without a membership if there is none.
    ///
    /// @param directoryId the id that the quorum generated for this directory
    /// @throws IllegalStateException if the file is corrupt or belongs to another directory
    public static StoredMembership of(Path directory, Uuid directoryId) {
        var stored = read(directory);
        if (stored.isPresent() && !stored.get().directoryId().equals(directoryId)) {
            throw new IllegalStateException(
                    "%s was copied from another directory: give the node an empty data directory"
                            .formatted(directory.resolve(FILE)));
        }
        return stored.orElseGet(() -> new StoredMembership(directoryId, Optional.empty()));
    }

    public StoredMembership with(NodeMembership membership) {
        return new StoredMembership(directoryId, Optional.of(membership));
    }

    /// Stores the host of a node that has moved. The port is kept, because it shows with which
    /// settings the node was created.
    public StoredMembership storeHost(String host, Path directory) {
        var old = membership.orElse(null);
        if (old == null || old.address().host().equals(host)) {
            return this;
        }
        var address = new HostPort(host, old.address().port());
        var moved =
                with(
                        new NodeMembership(
                                old.nodeId(), old.initialMembership(), old.voters(), address));
        moved.write(directory);
        return moved;
    }

    /// Writes the file atomically and durably.
    public void write(Path directory) {
        try {
            DurableFiles.createDirectories(directory);
            DurableFiles.write(directory.resolve(FILE), text());
        } catch (IOException failed) {
            throw new UncheckedIOException(
                    "cannot write the cluster membership to " + directory, failed);
        }
    }

    private String text() {
        var text = new StringBuilder("version=1\ndirectory.id=").append(directoryId).append('\n');
        membership.ifPresent(stored ->
                text.append("node.id=")
                        .append(stored.nodeId())
                        .append("\ncluster.id=")
                        .append(stored.clusterId())
                        .append("\nfirst.voters=")
                        .append(text(stored.initialMembership().voters()))
                        .append("\nvoters=")
                        .append(text(stored.voters()))
                        .append("\naddress=")
                        .append(stored.address())
                        .append('\n'));
        var former =
                membership
                        .map(stored -> stored.initialMembership().formerMembers())
                        .orElse(List.of());
        if (!former.isEmpty()) {
            text.append("former.members=")
                    .append(former.stream().map(Uuid::toString).collect(Collectors.joining(",")))
                    .append('\n');
        }
        return text.toString();
    }

    private static String text(List<ClusterPeer> peers) {
        return peers.stream()
                .map(peer ->
                        "%s@%s@%s".formatted(peer.nodeId(), peer.directoryId(), peer.address()))
                .collect(Collectors.joining(","));
    }

    private static StoredMembership parse(Properties properties) {
        var directoryId = Uuid.fromString(required(properties, "directory.id"));
        if (properties.getProperty("cluster.id") == null) {
            return new StoredMembership(directoryId, Optional.empty());
        }
        var initialMembership =
                new InitialMembership(
                        required(properties, "cluster.id"),
                        peers(required(properties, "first.voters")),
                        Stream.of(properties.getProperty("former.members", "").split(",", -1))
                                .filter(id -> !id.isBlank())
                                .map(Uuid::fromString)
                                .toList());
        var membership =
                new NodeMembership(
                        Integer.parseInt(required(properties, "node.id")),
                        initialMembership,
                        peers(required(properties, "voters")),
                        HostPort.parse(required(properties, "address"), INTER_NODE_PORT)
                                .requireConnectable());
        return new StoredMembership(directoryId, Optional.of(membership));
    }

    private static List<ClusterPeer> peers(String text) {
        return Stream.of(text.split(",", -1)).map(StoredMembership::peer).toList();
    }

    private static ClusterPeer peer(String text) {
        var parts = text.split("@", PEER_PARTS);
        if (parts.length != PEER_PARTS) {
            throw new IllegalArgumentException(text + " is not a valid member");
        }
        return new ClusterPeer(
                Integer.parseInt(parts[0]),
                Uuid.fromString(parts[1]),
                HostPort.parse(parts[2], INTER_NODE_PORT).requireConnectable());
    }

    private static String required(Properties properties, String key) {
        @Nullable String value = properties.getProperty(key);
        if (value == null || value.isBlank()) {
            throw new IllegalArgumentException(key + " is missing");
        }
        return value.strip();
    }
}
