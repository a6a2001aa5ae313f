package io.moldau.broker.app.directory;

import io.moldau.broker.app.check.MissingMounts;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.NodeDirectories;
import io.moldau.broker.kafkaimport.ImportException;
import io.moldau.broker.kafkaimport.PendingImport;
import io.moldau.quorum.common.QuorumStartException;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// Checks that a node's directories are Moldau's and belong together. It creates, locks and writes
/// nothing, so it is safe to use while the node is running.
public final class DataInspection {
    /// The quorum directory that a recovery has written but not yet renamed.
    static final String PREPARED_QUORUM = NodeDirectories.QUORUM_DIR_NAME + ".recovering";

    /// An index that every log segment and snapshot reaches.
    private static final long ANY_INDEX = -1;

    private final BrokerConfig config;
    private final Set<Path> hung;
    private final Path quorum;
    private final RecoveryMarker recovery;

    /// The log directories that a node has used, in the order of `log.dirs`.
    private final Map<Path, MetaProperties> used = new LinkedHashMap<>();

    private final Map<Path, DirectoryGeneration> generations = new LinkedHashMap<>();
    private final Map<Path, String> unmounted = new HashMap<>();
    private Optional<QuorumIdentity> metadata = Optional.empty();
    private Optional<DirectoryGeneration> generation = Optional.empty();
    private Optional<PendingImport> pendingImport = Optional.empty();

    private DataInspection(BrokerConfig config, Set<Path> hung) {
        this.hung = hung;
        this.config = config;
        this.quorum = config.quorumDir();
        this.recovery = RecoveryMarker.read(quorum);
    }

    /// @throws StartupException if the node must not start on these directories
    public static DataInspection of(BrokerConfig config) {
        return of(config, Set.of());
    }

    /// @param hung the log directories that do not respond, and are not accessed
    public static DataInspection of(BrokerConfig config, Set<Path> hung) {
        return of(config, hung, MissingMounts.SYSTEM);
    }

    static DataInspection of(BrokerConfig config, Set<Path> hung, MissingMounts mounts) {
        if (!hung.contains(config.metadataDir())) {
            FileOwners.check(config.metadataDir());
        }
        var inspection = new DataInspection(config, hung);
        inspection.rejectKafka();
        inspection.read();
        inspection.findUnmounted(mounts);
        inspection.findImport();
        inspection.checkOwners();
        inspection.checkMetadataIsPresent();
        inspection.generations.forEach(inspection::checkGeneration);
        return inspection;
    }

    /// Returns true if an earlier recovery stopped between its two renames.
    public static boolean isRecoveryInterrupted(BrokerConfig config) {
        return !Files.exists(config.quorumDir())
                && Files.isDirectory(config.metadataDir().resolve(PREPARED_QUORUM));
    }

    /// Returns the id of the cluster that the data belongs to; empty for a new node.
    public Optional<String> clusterId() {
        return metadata.map(QuorumIdentity::clusterId);
    }

    /// Returns true if a log directory may lack records that the node has acknowledged: it is new,
    /// is an older copy, or was missing at the last start.
    public boolean isOutdated(Path logDir) {
        long number = generations.containsKey(logDir) ? generations.get(logDir).number() : 0;
        return !used.containsKey(logDir)
                || number < generation.map(DirectoryGeneration::completed).orElse(0L);
    }

    /// Returns the result of `moldau import`, until the first start has loaded it.
    public Optional<PendingImport> pendingImport() {
        return pendingImport;
    }

    boolean isHung(Path logDir) {
        return hung.contains(logDir);
    }

    /// Returns the cause and the remedy if the file system of a log directory is not mounted.
    Optional<String> missingMount(Path logDir) {
        return Optional.ofNullable(unmounted.get(logDir));
    }

    RecoveryMarker recovery() {
        return recovery;
    }

    /// Returns true if a recovery has discarded the metadata, until the node has registered again.
    public boolean isRejoining() {
        return recovery().rejoining();
    }

    public Optional<MetaProperties> identity() {
        return used.values().stream().findFirst();
    }

    Optional<DirectoryGeneration> generation() {
        return generation;
    }

    /// Returns true if the metadata log on disk reaches `index`.
    public boolean hasMetadataUpTo(long index) throws IOException {
        return metadata.isPresent() && metadata.get().hasLogUpTo(quorum, index);
    }

    private Set<Path> directories() {
        var directories = new LinkedHashSet<>(config.logDirs());
        directories.add(config.metadataDir());
        directories.removeAll(hung);
        return directories;
    }

    /// A node that has its metadata and another log directory starts without such a directory.
    private void findUnmounted(MissingMounts mounts) {
        for (var directory : directories()) {
            if (Files.exists(directory.resolve(MetaProperties.FILE))
                    || (directory.equals(config.metadataDir())
                            && (metadata.isPresent() || isRejoining()))) {
                continue;
            }
            var problem = mounts.find(directory).orElse(null);
            if (problem == null) {
                continue;
            }
            if (used.isEmpty() || directory.equals(config.metadataDir())) {
                throw StartupException.dataDirectory(problem);
            }
            unmounted.put(directory, problem);
        }
    }

    private void findImport() {
        var ids = new HashMap<Path, Uuid>();
        used.forEach((directory, identity) -> ids.put(directory, identity.directoryId()));
        try {
            pendingImport = PendingImport.find(directories(), config.metadataDir(), ids);
        } catch (ImportException e) {
            throw StartupException.dataDirectory(e.getMessage(), e);
        }
    }

    private void rejectKafka() {
        for (var directory : directories()) {
            boolean isLogDir = config.logDirs().contains(directory);
            var evidence = kafkaEvidenceIn(directory);
            if (!evidence.isEmpty()) {
                throw StartupException.dataDirectory(
                        "%s is a directory of Apache Kafka (found %s); nothing was changed: stop Kafka, run moldau import --from %s --data DIR, and set %s to DIR"
                                .formatted(
                                        directory,
                                        String.join(", ", evidence),
                                        kafkaDirectories(),
                                        isLogDir ? "log.dirs or --data" : "metadata.log.dir"));
            }
        }
    }

    private List<String> kafkaEvidenceIn(Path dir) {
        return KafkaDirectory.evidenceIn(dir, config.logDirs().contains(dir), config.metadataDir());
    }

    private String kafkaDirectories() {
        return directories().stream()
                .filter(directory -> !kafkaEvidenceIn(directory).isEmpty())
                .map(Path::toString)
                .collect(Collectors.joining(","));
    }

    private void read() {
        metadata = metadataIn(quorum);
        generation = DirectoryGeneration.read(quorum);
        // A directory that is not writable stays offline, and is checked once it is usable again.
        for (var directory :
                config.logDirs().stream()
                        .filter(dir -> !isHung(dir) && Files.isWritable(dir))
                        .toList()) {
            MetaProperties.read(directory)
                    .ifPresent(identity -> {
                        used.put(directory, identity);
                        DirectoryGeneration.read(directory)
                                .ifPresent(own -> generations.put(directory, own));
                    });
        }
    }

    /// Returns empty if there is no metadata, or if the node does not belong to a cluster yet.
    private static Optional<QuorumIdentity> metadataIn(Path quorum) {
        try {
            return QuorumIdentity.find(quorum).filter(identity -> identity.clusterId() != null);
        } catch (QuorumStartException e) {
            throw StartupException.dataDirectory(e.getMessage(), e);
        } catch (IOException e) {
            throw StartupException.unreadableMetadata(quorum, e);
        }
    }

    private record Owner(Path directory, String clusterId, int nodeId) {}

    private void checkOwners() {
        var owners = new ArrayList<Owner>();
        used.forEach((dir, own) -> owners.add(new Owner(dir, own.clusterId(), own.nodeId())));
        metadata.ifPresent(own ->
                owners.add(
                        new Owner(quorum, Objects.requireNonNull(own.clusterId()), own.nodeId())));
        owners.forEach(owner -> checkSameOwner(owners.getFirst(), owner));
        if (!owners.isEmpty()
                && config.nodeId() >= 0
                && config.nodeId() != owners.getFirst().nodeId()) {
            throw new StartupException(
                    ExitReason.OTHER_CLUSTER,
                    "%s holds the data of node %s, but node.id=%s is configured: correct the setting, or use another directory"
                            .formatted(
                                    owners.getFirst().directory(),
                                    owners.getFirst().nodeId(),
                                    config.nodeId()));
        }
    }

    private static void checkSameOwner(Owner first, Owner other) {
        if (!other.clusterId().equals(first.clusterId())) {
            throw new StartupException(
                    ExitReason.OTHER_CLUSTER,
                    "%s belongs to cluster %s, but %s belongs to cluster %s: use directories of the same cluster"
                            .formatted(
                                    other.directory(),
                                    other.clusterId(),
                                    first.directory(),
                                    first.clusterId()));
        }
        if (other.nodeId() != first.nodeId()) {
            throw new StartupException(
                    ExitReason.OTHER_CLUSTER,
                    "%s holds the data of node %s, but %s holds the data of node %s: use directories of the same node"
                            .formatted(
                                    other.directory(),
                                    other.nodeId(),
                                    first.directory(),
                                    first.nodeId()));
        }
    }

    /// A log directory is marked as used only by an import, or after the first metadata entry is
    /// committed.
    private void checkMetadataIsPresent() {
        try {
            if (used.isEmpty()
                    || pendingImport.isPresent()
                    || recovery.rejoining()
                    || hasMetadataUpTo(ANY_INDEX)) {
                return;
            }
        } catch (IOException e) {
            throw StartupException.unreadableMetadata(quorum, e);
        }
        for (var directory : used.keySet()) {
            if (!directory.equals(config.metadataDir())
                    && metadataIn(directory.resolve(NodeDirectories.QUORUM_DIR_NAME)).isPresent()) {
                throw StartupException.dataDirectory(
                        "the metadata is expected in %s but is in %s; nothing was changed: check whether the disks are swapped, or set metadata.log.dir=%s"
                                .formatted(config.metadataDir(), directory, directory));
            }
        }
        if (isRecoveryInterrupted(config)) {
            throw StartupException.dataDirectory(
                    "moldau recover was interrupted in %s; nothing was changed: run it again"
                            .formatted(config.metadataDir()));
        }
        var first = used.entrySet().iterator().next();
        throw StartupException.dataDirectory(
                "%s holds data of node %s of cluster %s, but the metadata in %s is missing or unreadable; nothing was changed: mount or restore that directory. If it is lost, %s"
                        .formatted(
                                first.getKey(),
                                first.getValue().nodeId(),
                                first.getValue().clusterId(),
                                quorum,
                                overrideHint(used.keySet().stream())));
    }

    private void checkGeneration(Path directory, DirectoryGeneration found) {
        var metadataId = metadata.map(QuorumIdentity::directoryId).orElse(Uuid.ZERO_UUID);
        if (!found.metadataId().equals(metadataId)
                && !recovery.previousIds().contains(found.metadataId())) {
            throw StartupException.dataDirectory(
                    "%s was last used with another metadata directory (id %s) than %s (id %s); nothing was changed: use the disks that belong together. To use it anyway, %s"
                            .formatted(
                                    directory,
                                    found.metadataId(),
                                    quorum,
                                    metadataId,
                                    overrideHint(Stream.of(directory))));
        }
        long metadataGeneration = generation.map(DirectoryGeneration::number).orElse(0L);
        if (found.number() > metadataGeneration) {
            var newer =
                    generations.keySet().stream()
                            .filter(other -> generations.get(other).number() > metadataGeneration);
            throw StartupException.dataDirectory(
                    "the metadata in %s (generation %s) is older than %s (generation %s), as after a restore from a backup; nothing was changed: put the current metadata back. To use the older metadata anyway, %s"
                            .formatted(
                                    quorum,
                                    metadataGeneration,
                                    directory,
                                    found.number(),
                                    overrideHint(newer)));
        }
    }

    private static String overrideHint(Stream<Path> directories) {
        var files = directories.map(directory -> directory.resolve(MetaProperties.FILE).toString());
        return "delete %s; partitions that are not in the metadata are then moved to stray directories"
                .formatted(String.join(" and ", files.toList()));
    }
}
