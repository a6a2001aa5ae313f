package io.moldau.broker.app.directory;

import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.NodeDirectories;
import io.moldau.broker.internode.PeerProtectionHistory;
import io.moldau.broker.kafkaimport.PendingImport;
import io.moldau.env.Disk;
import io.moldau.env.DurableFiles;
import io.moldau.log.directory.LogName;
import io.moldau.log.directory.StoredLogEnds;
import io.moldau.log.segment.AsyncFileDeleter;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.decision.ClusterRecovery;
import io.moldau.metadata.decision.OffsetRecovery;
import io.moldau.quorum.bootstrap.ClusterPeer;
import io.moldau.quorum.bootstrap.InitialMembership;
import io.moldau.quorum.bootstrap.StoredMembership;
import io.moldau.quorum.bootstrap.StoredMembership.NodeMembership;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.ratis.QuorumIdentity;
import io.moldau.quorum.ratis.StoredMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// Replaces the quorum directory of a stopped node for `moldau recover`. No partition is changed,
/// and the previous directory is kept.
///
/// ```
/// quorum.recovering              written and synced
/// quorum -> quorum.before-recovery.ID
/// quorum.recovering -> quorum    if this is interrupted, the next run completes it
/// ```
public final class NodeRecovery implements AutoCloseable {
    private static final String BACKUP = NodeDirectories.QUORUM_DIR_NAME + ".before-recovery.";

    /// A new quorum that has not been written yet.
    ///
    /// @param self this node with its new directory id
    public record Plan(
            StoredMetadata stored,
            QuorumMember self,
            Source source,
            ClusterRecovery.Result result,
            OffsetRecovery.Result offsets) {}

    /// The node's copy of the metadata, as an operator sees it.
    ///
    /// @param epoch the Raft term of the last entry, whose index is `offset`
    /// @param isCorrupt whether later entries are unreadable
    /// @param groups the number of groups with committed offsets
    public record Source(
            int nodeId,
            ClusterImage image,
            List<Integer> voters,
            long epoch,
            long offset,
            long modifiedMs,
            boolean isCorrupt,
            int groups) {}

    private final BrokerConfig config;
    private final Path quorum;
    private final QuorumIdentity identity;
    private final List<Disk.Lock> locks = new ArrayList<>();

    private NodeRecovery(BrokerConfig config, QuorumIdentity identity) {
        this.config = config;
        this.quorum = config.quorumDir();
        this.identity = identity;
    }

    public static void completeInterrupted(BrokerConfig config) throws IOException {
        DurableFiles.rename(
                config.metadataDir().resolve(DataInspection.PREPARED_QUORUM), config.quorumDir());
    }

    /// Inspects the node's directories as a start would.
    ///
    /// @throws StartupException if they are rejected or hold no metadata
    public static NodeRecovery open(BrokerConfig config) throws IOException {
        var inspection = DataInspection.of(config);
        var identity =
                QuorumIdentity.find(config.quorumDir()).filter(found -> found.clusterId() != null);
        if (identity.isEmpty()) {
            throw StartupException.dataDirectory(
                    inspection.isRejoining()
                            ? "This node is already prepared to rejoin: start it with --join."
                            : "%s holds no metadata of a cluster. Name the node's directories with --data or --config, as for moldau start."
                                    .formatted(config.metadataDir()));
        }
        return new NodeRecovery(config, identity.get());
    }

    /// Keeps the node from starting until this object is closed.
    ///
    /// @throws StartupException if the node is running
    public void lock() {
        var files = new ArrayList<>(List.of(quorum.resolve("lock")));
        config.logDirs().forEach(directory -> files.add(directory.resolve(".lock")));
        files.removeIf(file ->
                !Files.exists(file)); // A file that this user creates could lock the node out.
        for (var file : files) {
            var lock = Disk.system().tryLock(file);
            if (lock == null) {
                throw StartupException.dataDirectory(
                        "%s is in use: stop the node first.".formatted(file.getParent()));
            }
            locks.add(lock);
        }
    }

    public String clusterId() {
        return identity.clusterId();
    }

    public int nodeId() {
        return identity.nodeId();
    }

    /// Computes the new quorum's metadata.
    ///
    /// @param rejoining the other nodes that still have their records
    /// @throws IllegalArgumentException if `rejoining` names a node that is not in the metadata
    public Plan plan(Set<Integer> rejoining, long nowMs) throws IOException {
        var stored = StoredMetadata.read(quorum, identity);
        var image = stored.image();
        if (image.clusterId().isEmpty() || image.kafkaImport().isInProgress()) {
            throw StartupException.dataDirectory(
                    "The metadata in %s is corrupt or incomplete, and cannot be recovered. Use another node or a backup."
                            .formatted(quorum));
        }
        for (int id : rejoining) {
            if (id == identity.nodeId() || (image.node(id) == null && !hasReplicas(image, id))) {
                throw new IllegalArgumentException(
                        "Node %s is not one of the other nodes of this cluster.".formatted(id));
            }
        }
        var self =
                new QuorumMember(
                        identity.nodeId(),
                        Uuid.randomUuid(),
                        membership().map(NodeMembership::address).orElse(null));
        var voters =
                identity.voters().isEmpty()
                        ? List.of(nodeId())
                        : identity.voters().stream().map(QuorumMember::nodeId).toList();
        var source =
                new Source(
                        nodeId(),
                        image,
                        voters,
                        stored.lastTerm(),
                        stored.lastIndex(),
                        stored.modifiedMs(),
                        stored.isTruncated(),
                        stored.groupCount());
        var result =
                ClusterRecovery.recover(image, self.nodeId(), self.directoryId(), rejoining, nowMs);
        var logs = new StoredLogEnds(Disk.system(), config.logDirs());
        var offsets =
                OffsetRecovery.recover(
                        result,
                        stored.offsets(),
                        self.nodeId(),
                        rejoining,
                        (topic, partition, limit) ->
                                logs.endOffset(
                                        new LogName(
                                                new TopicPartition(topic.name(), partition),
                                                topic.id()),
                                        limit));
        return new Plan(stored, self, source, result, offsets);
    }

    private static boolean hasReplicas(ClusterImage image, int nodeId) {
        return image.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> partition.replicas().contains(nodeId));
    }

    private Optional<NodeMembership> membership() {
        return StoredMembership.read(quorum).flatMap(StoredMembership::membership);
    }

    /// Makes this node the only voter of a new quorum, and returns the path of the previous
    /// directory.
    public Path recover(Plan plan) throws IOException {
        var prepared = prepare();
        var self = plan.self();
        plan.offsets().commits().forEach(plan.stored()::overwrite);
        plan.stored().writeNewQuorum(prepared, self, plan.offsets().image());
        var previous = membership();
        if (previous.isPresent()) {
            var address = previous.get().address();
            var voters = List.of(new ClusterPeer(self.nodeId(), self.directoryId(), address));
            var cluster =
                    new InitialMembership(
                            previous.get().clusterId(),
                            voters,
                            formerMembers(previous.get(), plan.stored().image()));
            var membership = new NodeMembership(self.nodeId(), cluster, voters, address);
            new StoredMembership(self.directoryId(), Optional.of(membership)).write(prepared);
        }
        return install(prepared, false);
    }

    private List<Uuid> formerMembers(NodeMembership previous, ClusterImage image) {
        var ids = new LinkedHashSet<>(previous.initialMembership().formerMembers());
        ids.add(identity.directoryId());
        previous.initialMembership().voters().forEach(voter -> ids.add(voter.directoryId()));
        image.nodes().values().forEach(node -> ids.add(node.directoryId()));
        return List.copyOf(ids);
    }

    /// Discards the node's metadata, so that it joins as a new member with its node id and its
    /// records. Returns the path of the previous directory.
    public Path prepareToRejoin() throws IOException {
        return install(prepare(), true);
    }

    private Path prepare() throws IOException {
        var prepared = config.metadataDir().resolve(DataInspection.PREPARED_QUORUM);
        AsyncFileDeleter.removeTree(Disk.system(), prepared);
        DurableFiles.createDirectories(prepared);
        var owner = Files.getOwner(quorum.resolve("quorum.properties"));
        if (!Files.getOwner(prepared).equals(owner)) {
            Files.delete(prepared);
            throw StartupException.dataDirectory(
                    "The node could not read files of this user; nothing was changed. Run this command as %s."
                            .formatted(owner.getName()));
        }
        return prepared;
    }

    /// The list of assigned replicas is not carried over, so a partition directory that the new
    /// metadata lacks is set aside instead of deleted.
    private Path install(Path prepared, boolean rejoining) throws IOException {
        RecoveryMarker.read(quorum).after(identity.directoryId(), rejoining).write(prepared);
        var generation = quorum.resolve(DirectoryGeneration.FILE);
        if (Files.exists(generation)) {
            DurableFiles.write(
                    prepared.resolve(DirectoryGeneration.FILE), Files.readString(generation));
        }
        PendingImport.copySource(quorum, prepared);
        PeerProtectionHistory.copy(quorum, prepared);
        var backup = config.metadataDir().resolve(BACKUP + identity.directoryId());
        DurableFiles.rename(quorum, backup);
        DurableFiles.rename(prepared, quorum);
        return backup;
    }

    @Override
    public void close() {
        locks.forEach(Disk.Lock::close);
    }
}
