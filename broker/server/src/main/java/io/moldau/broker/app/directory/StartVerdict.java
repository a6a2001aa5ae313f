package io.moldau.broker.app.directory;

import io.moldau.broker.app.directory.DirectoryFingerprint.Match;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.partition.RestartFiles;
import io.moldau.broker.partition.SyncedTopicsFile;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.log.directory.LogDirectory;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.election.SyncedTopics;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides, once per start, which log directories may lack records that the node has acknowledged.
/// Log recovery, the registration and the log message all follow this decision.
/// docs/internals/directories.md has the table of the evidence.
@NullMarked
public final class StartVerdict {
    private static final Logger LOGGER = LoggerFactory.getLogger(StartVerdict.class);

    /// Keeps the registration within one entry of the metadata log.
    private static final int INTACT_REPLICAS_MAX = 25_000;

    static final String QUORUM_LOCK = "lock";

    private final BrokerConfig config;
    private final List<DataDir> directories;
    private final boolean hasRun;
    private final boolean metadataMayBeCopy;
    private final RestartFiles restartFiles;
    private final Set<Path> affected = new HashSet<>();
    private boolean hasUnreportedLoss;
    private Set<PartitionId> intactReplicas = Set.of();
    private SyncedTopics syncedTopics;

    /// Examines the directories themselves. Must run before they are stamped again.
    ///
    /// @param hasRun false at the first start of a node
    /// @throws UncheckedIOException if `restartFiles` cannot be read
    StartVerdict(
            BrokerConfig config,
            List<DataDir> directories,
            RestartFiles restartFiles,
            boolean hasRun) {
        this.restartFiles = restartFiles;
        syncedTopics = SyncedTopicsFile.read(restartFiles, directories.size());
        this.config = config;
        this.directories = directories;
        this.hasRun = hasRun;
        boolean isSameBoot = UncleanShutdownDetector.isSameBoot(config.metadataDir());
        metadataMayBeCopy = !isSameBoot || compare(config.quorumDir(), QUORUM_LOCK) != Match.SAME;
        for (var dir : directories) {
            var logs = dir.logs();
            boolean wasClosed = logs != null && logs.cleanShutdown();
            if (logs != null && !logs.journal().wasIntact()) {
                distrustSyncs();
                logs.journal().onLossHandled();
            }
            if (dir.isOutdated()) {
                distrustSyncs();
                add(dir.root(), "it is empty or an older copy", List.of(dir));
            } else if (!wasClosed && !isSameBoot) {
                relyOnSyncs(dir, "the machine may have restarted after a crash");
            } else if (!wasClosed && logs != null) {
                onKill(dir);
            }
        }
    }

    private void onKill(DataDir dir) {
        switch (compare(dir.root(), LogDirectory.LOCK)) {
            case SAME -> {}
            case UNCONFIRMED ->
                    relyOnSyncs(dir, "its file system cannot rule out a rollback after a crash");
            case MAY_BE_COPY -> {
                distrustSyncs();
                add(dir.root(), "it may have been copied or remounted after a crash", List.of(dir));
            }
        }
    }

    /// Nothing suggests that the directory has lost records that were synced.
    private void relyOnSyncs(DataDir dir, String reason) {
        if (syncedTopics.equals(SyncedTopics.ALL)) {
            mark(List.of(dir));
            LOGGER.atInfo()
                    .addKeyValue("directory", dir.root())
                    .log("{}; all acknowledged records were synced", reason);
        } else {
            add(dir.root(), reason, List.of(dir));
        }
    }

    /// Something other than a power failure may have taken records. The next start could not tell.
    private void distrustSyncs() {
        if (!syncedTopics.equals(SyncedTopics.NONE)) {
            syncedTopics = SyncedTopics.NONE;
            if (!SyncedTopicsFile.write(restartFiles, directories.size(), syncedTopics)) {
                throw StartupException.dataDirectory(
                        "the metadata directory %s cannot be written: check its disk"
                                .formatted(config.metadataDir()));
            }
        }
    }

    private static Match compare(Path directory, String lock) {
        return DirectoryFingerprint.compare(directory, directory.resolve(lock));
    }

    /// Completes the verdict with what the cluster knows. Must run before any log is opened.
    ///
    /// @param hasRunWithNewerCopy whether the cluster knows of a later start than the directories
    void complete(
            ClusterImage image,
            int nodeId,
            AssignedReplicas assigned,
            boolean hasRunWithNewerCopy) {
        if (hasRunWithNewerCopy) {
            distrustSyncs();
            add(config.metadataDir(), "the node has run with a newer copy of it", directories);
        }
        MissingLogs.findAny(directories, assigned, image, nodeId)
                .ifPresent(partition -> {
                    distrustSyncs();
                    add(
                            config.logDirs().getFirst(),
                            "no log directory has the partition " + partition,
                            List.of());
                });
        if (hasUnreportedLoss) {
            if (MissingLogs.isAnyWrittenLogMissing(directories, image, nodeId)) {
                distrustSyncs();
                add(config.logDirs().getFirst(), "a log that had records is missing", List.of());
            }
            intactReplicas = findIntactReplicas();
        }
    }

    /// Makes this start, and each later one until the node has registered, report a loss.
    ///
    /// @param untrusted the log directories of which no replica can be trusted
    private void mark(List<DataDir> untrusted) {
        for (var dir : untrusted) {
            affected.add(dir.root());
            var logs = dir.logs();
            if (logs != null) {
                logs.expectLostRecords();
            }
        }
        hasUnreportedLoss = true;
        UncleanShutdownDetector.forgetBootId(config.metadataDir());
    }

    /// Like [#mark], with a warning.
    private void add(Path directory, String reason, List<DataDir> untrusted) {
        mark(untrusted);
        if (hasRun) {
            LOGGER.atWarn()
                    .addKeyValue("directory", directory)
                    .addKeyValue("reason", reason)
                    .addKeyValue(
                            "remedy",
                            "run 'moldau cluster health', which reports each partition that is offline or may have lost records")
                    .log(
                            "data directory may lack records; the affected replicas do not count as in sync");
        }
    }

    /// Returns the replicas that are in an unaffected directory and in no affected one.
    private Set<PartitionId> findIntactReplicas() {
        var intact = new HashSet<PartitionId>();
        var suspect = new HashSet<PartitionId>();
        for (var directory : directories) {
            (affected.contains(directory.root()) ? suspect : intact).addAll(replicasIn(directory));
        }
        return PartitionId.copyOf(
                intact.stream()
                        .filter(id -> !suspect.contains(id))
                        .limit(INTACT_REPLICAS_MAX)
                        .toList());
    }

    private static List<PartitionId> replicasIn(DataDir directory) {
        var replicas = new ArrayList<PartitionId>();
        var logs = directory.logs();
        if (logs == null) {
            return replicas;
        }
        try {
            logs.partitions()
                    .forEach(log ->
                            replicas.add(
                                    new PartitionId(log.topicId(), log.partition().partition())));
        } catch (UncheckedIOException _) {
            return List.of(); // The disk monitor takes the directory offline.
        }
        logs.trash()
                .entries()
                .forEach(
                        entry -> replicas.add(new PartitionId(entry.topicId(), entry.partition())));
        return replicas;
    }

    /// Returns true if the directories have all records that the node has acknowledged, or the
    /// cluster knows that they may not.
    public boolean isUpToDate() {
        return !hasUnreportedLoss;
    }

    /// Returns the replicas that have all of their records although the directories are not [up to
    /// date][#isUpToDate()].
    public Set<PartitionId> intactReplicas() {
        return intactReplicas;
    }

    /// Returns the topics whose acknowledged records were all synced, if nothing but a power
    /// failure can have taken records.
    public SyncedTopics syncedTopics() {
        return syncedTopics;
    }

    /// Returns false if the quorum's directory is certainly the one that the last process has left.
    /// Otherwise the node compares it with what the other nodes remember before it votes.
    public boolean metadataMayBeCopy() {
        return metadataMayBeCopy;
    }

    void onReported() {
        hasUnreportedLoss = false;
    }
}
