package io.moldau.quorum.ratis;

import io.moldau.env.DurableFiles;
import io.moldau.quorum.common.QuorumConfig;
import io.moldau.quorum.common.QuorumConfig.Group;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.common.QuorumStartException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;

/// The contents of `quorum.properties`, which identifies the cluster and node that own a quorum
/// directory. The directory id is generated first; the other fields are added when the node joins a
/// cluster.
///
/// @param directoryId identifies this directory among the voters, as in DescribeQuorum
/// @param clusterId `null` until the node belongs to a cluster
/// @param nodeId -1 until the node belongs to a cluster
/// @param voters the last known voters; empty for a single-node quorum
/// @param observers the last known observers
/// @param syncedIndex an index that the log or a snapshot has reached, or -1 before the first
///   entry; empty until this node takes part in a quorum with other nodes
public record QuorumIdentity(
        Uuid directoryId,
        @Nullable String clusterId,
        int nodeId,
        List<QuorumMember> voters,
        List<QuorumMember> observers,
        OptionalLong syncedIndex) {
    public static final String FILE = "quorum.properties";

    public QuorumIdentity {
        voters = List.copyOf(voters);
        observers = List.copyOf(observers);
    }

    QuorumIdentity(
            Uuid directoryId,
            @Nullable String clusterId,
            int nodeId,
            List<QuorumMember> voters,
            List<QuorumMember> observers) {
        this(directoryId, clusterId, nodeId, voters, observers, OptionalLong.empty());
    }

    /// Returns the identity of the directory, and creates one with a random directory id if there
    /// is none.
    ///
    /// @throws IOException if the file cannot be read or written
    /// @throws QuorumStartException if the file is corrupt
    public static QuorumIdentity readOrCreate(Path dir) throws IOException {
        var stored = read(dir.resolve(FILE));
        if (stored != null) {
            PrivateDirectory.restrict(dir);
            return stored;
        }
        DurableFiles.createDirectories(dir);
        PrivateDirectory.restrict(dir);
        var generated = generate();
        generated.write(dir);
        return generated;
    }

    /// The identity of the directory, if it has one. Unlike [#readOrCreate], this writes nothing.
    ///
    /// @throws QuorumStartException the file is corrupt
    public static Optional<QuorumIdentity> find(Path dir) throws IOException {
        return Optional.ofNullable(read(dir.resolve(FILE)));
    }

    /// Returns true if `dir` holds this cluster's metadata log, or a snapshot, up to at least
    /// `index`.
    public boolean hasLogUpTo(Path dir, long index) throws IOException {
        return clusterId != null
                && QuorumDirectory.reaches(dir.resolve(groupId().toString()), index);
    }

    private static QuorumIdentity generate() {
        return new QuorumIdentity(Uuid.randomUuid(), null, -1, List.of(), List.of());
    }

    /// Reads the directory's identity, or assigns the configured cluster and node to the directory.
    ///
    /// @throws QuorumStartException if the directory belongs to another cluster or node
    static QuorumIdentity of(QuorumConfig config) throws IOException {
        var stored = read(config.dir().resolve(FILE));
        if (stored != null && stored.clusterId() != null) {
            stored.check(config);
            return stored;
        }
        var assigned = (stored == null ? generate() : stored).assign(config);
        assigned.write(config.dir());
        return assigned;
    }

    private QuorumIdentity assign(QuorumConfig config) {
        int node = config.nodeId();
        return switch (config.group()) {
            case Group.Standalone(var id) ->
                    new QuorumIdentity(
                            directoryId,
                            id == null ? Uuid.randomUuid().toString() : id,
                            node,
                            List.of(),
                            List.of());
            case Group.Bootstrapping(var id, var voters) ->
                    new QuorumIdentity(directoryId, id, node, voters, List.of());
            case Group.Joining(var id, var voters) ->
                    new QuorumIdentity(
                            directoryId,
                            id,
                            node,
                            voters,
                            List.of(new QuorumMember(node, directoryId, null)));
        };
    }

    /// Returns true if this node has started to join, and has not yet received a membership that
    /// includes it.
    public boolean isJoining() {
        return observers.stream().anyMatch(member -> member.isJoiningEntryOf(directoryId));
    }

    /// Returns a copy with the current members of the quorum.
    QuorumIdentity withMembers(
            List<QuorumMember> currentVoters, List<QuorumMember> currentObservers) {
        return new QuorumIdentity(
                directoryId, clusterId, nodeId, currentVoters, currentObservers, syncedIndex);
    }

    QuorumIdentity withSyncedIndex(long index) {
        return new QuorumIdentity(
                directoryId, clusterId, nodeId, voters, observers, OptionalLong.of(index));
    }

    void write(Path dir) throws IOException {
        DurableFiles.write(dir.resolve(FILE), text());
    }

    private void check(QuorumConfig config) {
        var expected = config.group().clusterId();
        if (expected != null && !expected.equals(clusterId)) {
            throw new QuorumStartException(
                    ("The directory %s holds data of cluster %s, but this node belongs to cluster"
                                    + " %s: configure the correct data directory, or an empty one.")
                            .formatted(config.dir(), clusterId, expected));
        }
        if (config.nodeId() != nodeId) {
            throw new QuorumStartException(
                    ("The directory %s holds data of node %s, but this is node %s: set node.id to"
                                    + " %s, or configure another data directory.")
                            .formatted(config.dir(), nodeId, config.nodeId(), nodeId));
        }
    }

    public String cluster() {
        return Objects.requireNonNull(clusterId, "the directory does not belong to a cluster yet");
    }

    /// Returns the Raft group id: the cluster id, or its hash if it is not a UUID.
    public UUID groupId() {
        try {
            var id = Uuid.fromString(cluster());
            return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
        } catch (IllegalArgumentException notAnUuid) {
            return UUID.nameUUIDFromBytes(cluster().getBytes(StandardCharsets.UTF_8));
        }
    }

    /// Returns the initial Raft configuration for Ratis.
    List<RaftPeer> peers() {
        if (voters.isEmpty()) {
            return List.of(new QuorumMember(nodeId, directoryId, null).peer(RaftPeerRole.FOLLOWER));
        }
        var peers = new ArrayList<RaftPeer>();
        voters.forEach(voter -> peers.add(voter.peer(RaftPeerRole.FOLLOWER)));
        observers.forEach(observer -> peers.add(observer.peer(RaftPeerRole.LISTENER)));
        return peers;
    }

    private String text() {
        var text = "version=1%ndirectory.id=%s%n".formatted(directoryId);
        if (clusterId != null) {
            text += "cluster.id=%s%nnode.id=%s%n".formatted(clusterId, nodeId);
        }
        text += line("voters", voters) + line("listeners", observers);
        if (syncedIndex.isPresent()) {
            text += "synced.index=%s%n".formatted(syncedIndex.getAsLong());
        }
        return text;
    }

    private static String line(String key, List<QuorumMember> members) {
        var listed = members.stream().map(QuorumMember::text).collect(Collectors.joining(","));
        return members.isEmpty() ? "" : "%s=%s%n".formatted(key, listed);
    }

    /// @return `null` if the file is missing or empty. It is empty if the power failed during its
    ///   first write, in which case nothing else has been written
    private static @Nullable QuorumIdentity read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return null;
        }
        var text = Files.readString(file);
        if (text.isBlank()) {
            return null;
        }
        var properties = new Properties();
        properties.load(new StringReader(text));
        try {
            var cluster = properties.getProperty("cluster.id");
            int nodeId = cluster == null ? -1 : Integer.parseInt(value(properties, "node.id"));
            return new QuorumIdentity(
                    Uuid.fromString(value(properties, "directory.id")),
                    cluster == null ? null : value(properties, "cluster.id"),
                    nodeId,
                    members(properties.getProperty("voters", "")),
                    members(properties.getProperty("listeners", "")),
                    properties.containsKey("synced.index")
                            ? OptionalLong.of(Long.parseLong(value(properties, "synced.index")))
                            : OptionalLong.empty());
        } catch (IllegalArgumentException corrupt) {
            throw new QuorumStartException(
                    "The file %s cannot be read (%s): restore it from a backup."
                            .formatted(file, corrupt.getMessage()),
                    corrupt);
        }
    }

    private static List<QuorumMember> members(String text) {
        return text.isBlank()
                ? List.of()
                : Arrays.stream(text.split(",", -1))
                        .map(String::strip)
                        .map(QuorumMember::parse)
                        .toList();
    }

    private static String value(Properties properties, String key) {
        var value = properties.getProperty(key);
        if (value == null || value.isBlank()) {
            throw new IllegalArgumentException(key + " is missing");
        }
        return value.strip();
    }
}
