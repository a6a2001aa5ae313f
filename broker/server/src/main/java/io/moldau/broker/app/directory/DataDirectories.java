package io.moldau.broker.app.directory;

import io.moldau.broker.app.check.FileDescriptors;
import io.moldau.broker.app.check.FileSystemProbe;
import io.moldau.broker.app.exit.StartupException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.DiskSettings;
import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DirectoryStamp;
import io.moldau.broker.disk.DiskSpaceThresholds;
import io.moldau.broker.partition.RestartFiles;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.env.DaemonThreads;
import io.moldau.env.Disk;
import io.moldau.env.DiskErrorType;
import io.moldau.env.DurableFiles;
import io.moldau.env.PinnedDisk;
import io.moldau.log.directory.DirectoryInUseException;
import io.moldau.log.directory.LogDirectory;
import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.bootstrap.DirectoryHistory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The locked data directories of one node, and their identity.
///
/// A node that has run before starts without an unusable directory, unless it holds the metadata.
/// The partitions in that directory are offline, and all others are served.
///
/// Each directory is [pinned][PinnedDisk] and [stamped][DirectoryStamp] while the node runs.
public final class DataDirectories implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(DataDirectories.class);

    private static final long RESERVE_BYTES_MAX = 16L << 20;
    private static final long RESERVE_BYTES_MIN = 4L << 20;
    private static final int RESERVE_DIVISOR = 50;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final BrokerConfig config;
    private final Clock clock;
    private final List<DataDir> directories = new ArrayList<>();
    private final List<DataDir> watched = new ArrayList<>();
    private final int openFilesMax = FileDescriptors.forFiles(FileDescriptors.limit());
    private final DataInspection inspection;
    private AssignedReplicas assigned = AssignedReplicas.inMemory();
    private Optional<DirectoryGeneration> generation;
    private volatile DirectoryHistory history;
    private final Map<Path, PinnedDisk> disks = new HashMap<>();
    private final ThreadPoolExecutor restartWriter = DaemonThreads.pool("restart-files", 1, 1);
    private boolean registered;
    private StartVerdict verdict;

    /// The generation that the cluster knows of these directories.
    private long registeredGeneration;

    private DataDirectories(BrokerConfig config, DataInspection inspection, Clock clock) {
        this.config = config;
        this.clock = clock;
        restartWriter.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        this.inspection = inspection;
        this.generation = inspection.generation();
        this.history =
                generation.map(DirectoryGeneration::history).orElse(DirectoryHistory.UNKNOWN);
    }

    /// Creates missing directories and locks all directories.
    ///
    /// @throws StartupException if a directory is in use, or if a required one is not writable
    public static DataDirectories open(
            BrokerConfig config, DataInspection inspection, Clock clock) {
        var opened = new DataDirectories(config, inspection, clock);
        try {
            opened.open();
            return opened;
        } catch (StartupException e) {
            opened.close();
            throw e;
        }
    }

    private void open() {
        var errors = new ArrayList<StartupException>();
        for (var path : config.logDirs()) {
            directories.add(open(path, errors));
        }
        boolean hasRun = identity().isPresent();
        boolean hasMetadata =
                directories.stream()
                        .noneMatch(
                                dir -> !dir.isOnline() && dir.root().equals(config.metadataDir()));
        if (!errors.isEmpty() && !(hasRun && hasMetadata)) {
            throw errors.getFirst();
        }
        directories.stream()
                .filter(dir -> dir.isOnline() && inspection.isOutdated(dir.root()))
                .forEach(DataDir::markOutdated);
        try {
            verdict = new StartVerdict(config, directories, restartFiles(), hasRun);
        } catch (UncheckedIOException e) {
            throw StartupException.unreadableMetadata(config.quorumDir(), e.getCause());
        }
        readAssignedReplicas();
        watched.addAll(directories);
        watchMetadata();
        usable().forEach(dir -> stamp(dir, dir.root(), LogDirectory.LOCK));
        for (var dir : watched) {
            dir.check(0);
            if (!dir.problem().isEmpty()) {
                LOGGER.atError().log(dir.problem());
            }
        }
    }

    private void stamp(DataDir dir, Path root, String lock) {
        dir.watch(new DirectoryStamp(disks.get(root), DirectoryFingerprint.of(root.resolve(lock))));
    }

    /// Compares the directories with what the cluster knows of them. Must be called after
    /// [#writeIdentity] and before any log is created.
    public void checkAgainst(ClusterImage image, int nodeId) {
        var own = generation.orElseThrow();
        var node = image.node(nodeId);
        if (node != null && node.directoryId().equals(own.metadataId())) {
            registeredGeneration = DirectoryHistory.generationOf(node.incarnation());
        }
        verdict.complete(image, nodeId, assigned, registeredGeneration > own.number());
    }

    /// Must run before the quorum starts and appends to its log.
    private void readAssignedReplicas() {
        try {
            assigned = AssignedReplicas.open(config.quorumDir(), inspection::hasMetadataUpTo);
        } catch (IOException e) {
            throw StartupException.unreadableMetadata(config.quorumDir(), e);
        }
    }

    /// Opens one directory. If it is unusable, adds the error to `errors`; the caller decides
    /// whether the node can start without it.
    private DataDir open(Path path, List<StartupException> errors) {
        if (inspection.isHung(path)) {
            errors.add(
                    StartupException.dataDirectory(
                            "the data directory %s does not respond: check its disk"
                                    .formatted(path)));
            return DataDir.unusable(
                    path,
                    "it did not respond when the node started; repair its disk and restart the node");
        }
        var missingMount = inspection.missingMount(path);
        if (missingMount.isPresent()) {
            errors.add(StartupException.dataDirectory(missingMount.get()));
            return DataDir.unusable(path, missingMount.get() + ", and restart the node");
        }
        try {
            DurableFiles.createDirectories(path);
        } catch (IOException e) {
            errors.add(
                    StartupException.dataDirectory(
                            "the data directory %s cannot be created (%s): choose another one with --data"
                                    .formatted(path, e.getMessage()),
                            e));
            return DataDir.unusable(path, "it cannot be created (%s)".formatted(e.getMessage()));
        }
        if (!Files.isWritable(path)) {
            errors.add(
                    StartupException.dataDirectory(
                            "the data directory %s is not writable%s: change its owner, or choose another one with --data"
                                    .formatted(path, FileOwners.describeOther(path).orElse(""))));
            return DataDir.unusable(path, "it is not writable");
        }
        DirectoryModes.restrict(path);
        try {
            var disk = pin(path);
            var logs = openLogs(path, disk);
            var problem = probe(disk, path);
            if (problem.isPresent()) {
                logs.abandon();
                errors.add(unsuitable(path, problem.get()));
                return DataDir.unusable(path, problem.get());
            }
            return DataDir.of(logs, disk, watermarks(path), reserveBytes(path));
        } catch (DirectoryInUseException e) {
            throw StartupException.dataDirectory(
                    "the data directory %s is in use by another process: stop that one, or choose another directory with --data"
                            .formatted(path),
                    e);
        } catch (UncheckedIOException e) {
            var remedy =
                    DiskErrorType.of(e) == DiskErrorType.FULL
                            ? "free up to 512 MiB on that disk, but keep the files *.journal, which can have the only copy of records"
                            : "repair the disk, or choose another directory with --data";
            errors.add(StartupException.dataDirectory(e.getMessage() + ": " + remedy, e));
            return DataDir.unusable(path, e.getMessage());
        }
    }

    /// After a power failure, the replay of the journal needs space for the records that the
    /// segments have lost.
    private LogDirectory openLogs(Path path, Disk disk) {
        int filesMax = Math.max(1, openFilesMax / config.logDirs().size());
        try {
            return LogDirectory.open(path, disk, clock, filesMax);
        } catch (UncheckedIOException e) {
            if (DiskErrorType.of(e) != DiskErrorType.FULL) {
                throw e;
            }
            DataDir.releaseReserve(disk, path);
            return LogDirectory.open(path, disk, clock, filesMax);
        }
    }

    /// Returns why a new node must not use the directory. An existing node keeps serving its data.
    private Optional<String> probe(Disk disk, Path directory) {
        var problem = FileSystemProbe.findProblem(disk, directory);
        if (problem.isEmpty() || identity().isEmpty()) {
            return problem;
        }
        LOGGER.atError()
                .addKeyValue("directory", directory)
                .addKeyValue("reason", problem.get())
                .log(
                        "deletions and checkpoints can fail in this directory; move it to a local disk or a block volume");
        return Optional.empty();
    }

    private static StartupException unsuitable(Path directory, String problem) {
        return StartupException.dataDirectory(
                "the directory %s cannot be used, because %s: choose one on a local disk or a block volume"
                        .formatted(directory, problem));
    }

    private PinnedDisk pin(Path directory) {
        return disks.computeIfAbsent(directory, _ -> new PinnedDisk(Disk.system(), directory));
    }

    /// Monitors the metadata directory if it is not one of the log directories.
    private void watchMetadata() {
        var metadata = config.metadataDir();
        if (config.logDirs().contains(metadata)) {
            return;
        }
        try {
            DurableFiles.createDirectories(metadata);
            DirectoryModes.restrict(metadata);
            var problem = probe(pin(metadata), metadata);
            if (problem.isPresent()) {
                throw unsuitable(metadata, problem.get());
            }
            watched.add(
                    DataDir.withoutLogs(
                            metadata, pin(metadata), watermarks(metadata), reserveBytes(metadata)));
        } catch (IOException e) {
            throw StartupException.dataDirectory(
                    "the metadata directory %s cannot be created (%s): choose another one with metadata.log.dir"
                            .formatted(metadata, e.getMessage()),
                    e);
        }
    }

    private DiskSpaceThresholds watermarks(Path path) {
        return DiskSpaceThresholds.of(
                config.getLong(DiskSettings.MIN_FREE_BYTES), Disk.system().totalBytes(path));
    }

    private long reserveBytes(Path path) {
        long configured = config.getLong(DiskSettings.RESERVE_BYTES);
        return configured >= 0
                ? configured
                : Math.clamp(
                        Disk.system().totalBytes(path) / RESERVE_DIVISOR,
                        RESERVE_BYTES_MIN,
                        RESERVE_BYTES_MAX);
    }

    private List<DataDir> usable() {
        return directories.stream().filter(DataDir::isUnchanged).toList();
    }

    private DataDir metadataDirectory() {
        return watched.stream()
                .filter(dir -> dir.root().equals(config.metadataDir()))
                .findFirst()
                .orElseThrow();
    }

    public Optional<MetaProperties> identity() {
        return inspection.identity();
    }

    /// Opens the log manager for these directories. The caller must close it before this object.
    public LogManager openLogManager() {
        return new LogManager(all(), assigned);
    }

    /// Their writes end when this object is closed.
    public RestartFiles restartFiles() {
        var pinned = disks.get(config.quorumDir());
        return new RestartFiles(
                pinned == null ? Disk.system() : pinned, config.quorumDir(), restartWriter);
    }

    /// Returns the log directories, including unusable ones.
    public List<DataDir> all() {
        return List.copyOf(directories);
    }

    /// Returns the log directories and the metadata directory.
    public List<DataDir> watched() {
        return List.copyOf(watched);
    }

    /// Returns the verdict of this start, which [#checkAgainst] completes.
    public StartVerdict verdict() {
        return verdict;
    }

    /// Returns the reason why the node must stop because `directory` is offline, or empty if it can
    /// continue.
    public Optional<String> fatalError(DataDir directory) {
        if (directory.isOnline()) {
            return Optional.empty();
        }
        if (directory.root().equals(config.metadataDir())) {
            return Optional.of(
                    "%s It holds the cluster metadata, so this node stops."
                            .formatted(directory.problem()));
        }
        return directories.stream().anyMatch(DataDir::isOnline)
                ? Optional.empty()
                : Optional.of(
                        "%s No other data directory is left, so this node stops."
                                .formatted(directory.problem()));
    }

    /// Writes `meta.properties` to each usable directory that has none.
    ///
    /// @param metadata the metadata directory
    /// @param metadataId its directory id in the quorum; tools that add and remove voters read it
    ///   from this file
    public void writeIdentity(String clusterId, int nodeId, Path metadata, Uuid metadataId) {
        verifyUnchanged();
        pin(config.quorumDir());
        stamp(metadataDirectory(), config.quorumDir(), StartVerdict.QUORUM_LOCK);
        var previousIds = inspection.recovery().previousIds();
        generation =
                generation.map(current ->
                        previousIds.contains(current.metadataId())
                                ? new DirectoryGeneration(
                                        metadataId, current.number(), current.completed())
                                : current);
        if (generation.filter(current -> current.metadataId().equals(metadataId)).isEmpty()) {
            generation = Optional.of(new DirectoryGeneration(metadataId, 0, 0));
        }
        for (var directory : usable()) {
            var root = directory.root();
            var stored = MetaProperties.read(root);
            if (stored.isEmpty()) {
                deleteGeneration(root);
                var id = root.equals(metadata) ? metadataId : Uuid.randomUuid();
                new MetaProperties(clusterId, nodeId, id).write(root);
            } else if (previousIds.contains(stored.get().directoryId())) {
                new MetaProperties(clusterId, nodeId, metadataId).write(root);
            }
        }
    }

    /// The node may have waited for the quorum for a long time, without a disk monitor.
    private void verifyUnchanged() {
        try {
            disks.get(config.metadataDir()).verify();
        } catch (UncheckedIOException e) {
            throw StartupException.dataDirectory(e.getMessage(), e);
        }
    }

    /// Deletes a generation file that is left from before an operator deleted `meta.properties`.
    private static void deleteGeneration(Path root) {
        Disk.system().delete(root.resolve(DirectoryGeneration.FILE));
    }

    /// Returns the incarnation id to register with. No earlier copy of the directories has its
    /// generation.
    public Uuid newIncarnation() {
        var current = generation.orElseThrow();
        var next = current.beginRegistration(disks.get(config.quorumDir()), registeredGeneration);
        if (next.isEmpty()) {
            return DirectoryHistory.unlistedIncarnation(current.number());
        }
        generation = next;
        history = next.get().history();
        return history.incarnations().getLast();
    }

    /// Returns what the metadata directory has stored of the node's registrations. Thread-safe.
    public DirectoryHistory history() {
        return history;
    }

    /// The cluster now knows whether the node has lost records, so the directories count as current
    /// from here on. A node that stops before this reports them as outdated again.
    public void onRegistered() {
        registered = true;
        advanceGeneration();
        verdict.onReported();
        if (!metadataDirectory().isUnchanged()) {
            return; // The disk monitor stops the node.
        }
        UncleanShutdownDetector.recordBootId(config.metadataDir());
        if (inspection.recovery().rejoining()) {
            new RecoveryMarker(inspection.recovery().previousIds(), false)
                    .write(config.quorumDir());
        }
    }

    private void advanceGeneration() {
        if (metadataDirectory().isUnchanged()) {
            var logDirs = usable().stream().map(dir -> disks.get(dir.root())).toList();
            generation =
                    generation.map(
                            current -> current.advance(disks.get(config.quorumDir()), logDirs));
        }
    }

    @Override
    public void close() {
        stopRestartWriter();
        if (registered) {
            registered = false;
            advanceGeneration(); // Marks any copy taken while the node ran as outdated.
        }
        directories.forEach(
                verdict == null || verdict.isUpToDate() ? DataDir::close : DataDir::abandon);
    }

    private void stopRestartWriter() {
        restartWriter.shutdown();
        try {
            var _ = restartWriter.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
