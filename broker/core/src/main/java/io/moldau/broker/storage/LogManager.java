package io.moldau.broker.storage;

import static io.moldau.env.Invariant.check;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.replica.JournalBatcher;
import io.moldau.broker.replica.LogProvider;
import io.moldau.broker.shard.Shard;
import io.moldau.broker.traffic.DurationHistogram;
import io.moldau.broker.traffic.DurationStats;
import io.moldau.env.DiskErrorType;
import io.moldau.env.RepetitionLimiter;
import io.moldau.log.LogConfig;
import io.moldau.log.PartitionLog;
import io.moldau.log.directory.FutureLog;
import io.moldau.log.directory.LogDirectory;
import io.moldau.log.directory.LogName;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.PartitionId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages this node's data directories and the assignment of partitions to them.
///
/// A new partition goes to the directory that was requested for it, or else to the online directory
/// that is not stalled, has the best free space level, does not [await its disk][#awaitsDisk], and
/// has the best [DirectoryRanking] and the fewest partitions, in this order. A cordoned directory
/// is used only if there is no other. The failure of a directory affects only its own partitions.
public final class LogManager implements LogProvider, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogManager.class);

    private static final int PREFERRED_DIRECTORIES_MAX = 10_000;
    private static final long STALLED_MS = 1_000;

    private final DurationHistogram flushTimes = new DurationHistogram();
    private final List<ManagedDirectory> managedDirectories;
    private final AssignedReplicas assigned;
    private final MissingReplicas missing = new MissingReplicas();
    private final TrashedLogs trash;
    private final TruncatedCopyRetention truncatedCopies =
            new TruncatedCopyRetention(this::directories, this::directoryOf);
    private final Map<TopicPartition, ManagedDirectory> directoryByPartition =
            new ConcurrentHashMap<>();

    /// The removed logs whose name has become free before their deletion; see [#detach].
    private final Map<LogName, ManagedDirectory> detached = new ConcurrentHashMap<>();

    /// The directories that were requested for replicas that do not exist yet, oldest first.
    private final LinkedHashMap<TopicPartition, DataDir> preferred = new LinkedHashMap<>();

    /// The partitions whose move failed between its two renames; see [FutureLog#replace].
    private final Set<TopicPartition> unresolvedMoves = ConcurrentHashMap.newKeySet();

    private List<InterruptedMoves.Move> interruptedMoves = List.of();
    private volatile boolean hasJournals;
    private volatile Set<Uuid> trashedAtStart = Set.of();
    private volatile @Nullable Set<TopicPartition> foundAtStart;
    private final AtomicLong corruptions = new AtomicLong();
    private final AtomicLong repairs = new AtomicLong();
    private final AtomicLong scrubbedBytes = new AtomicLong();
    private final CleanerStats cleanerStats = new CleanerStats();
    private volatile DirectoryRanking ranking = DirectoryRanking.NONE;
    private volatile LogRecoveryManager recovery = LogRecoveryManager.NONE;

    /// @param directories at least one must be online
    /// @param assigned the list that the node's previous process wrote
    public LogManager(List<DataDir> directories, AssignedReplicas assigned) {
        this(
                directories,
                assigned,
                (directory, name, threads, priority) ->
                        new FlushExecutor(
                                name + "-" + directory.root().getFileName(), threads, priority));
    }

    /// @param executorFactory creates the executor for a directory's blocking operations
    public LogManager(
            List<DataDir> directories,
            AssignedReplicas assigned,
            Function<DataDir, DiskExecutor> executorFactory) {
        this(directories, assigned, (directory, _, _, _) -> executorFactory.apply(directory));
    }

    private LogManager(
            List<DataDir> directories,
            AssignedReplicas assigned,
            ManagedDirectory.ExecutorFactory executors) {
        this.assigned = assigned;
        this.trash = new TrashedLogs(directories, assigned);
        managedDirectories =
                directories.stream().map(dir -> new ManagedDirectory(dir, executors)).toList();
        assigned.beforeWrite(this::syncPartitionDirectories);
    }

    private void syncPartitionDirectories() {
        for (var directory : directories()) {
            if (directory.logs() != null && directory.stalledMs() <= STALLED_MS) {
                runIfOnline(directory, LogDirectory::syncPartitionDirectories);
            }
        }
    }

    /// Compares the directories on disk with the metadata that the node starts with; see
    /// [DirectoryDisposition]. Must be called before any log is opened.
    public void reconcile(int nodeId, ClusterImage image) {
        enableJournals(image);
        truncatedCopies.start(nodeId, image);
        assigned.onMetadata(image.appliedIndex());
        interruptedMoves = InterruptedMoves.resolve(directories());
        DisplacedLogs.restore(directories(), nodeId, image);
        var expected = MissingReplicas.expected(nodeId, image, assigned, directories());
        new StartupReconciler(managedDirectories, directoryByPartition, assigned, trash)
                .reconcile(nodeId, image);
        expected.entrySet().removeIf(each -> mayHaveLog(each.getKey(), each.getValue(), image));
        if (!expected.isEmpty()) {
            missing.suspect(managedDirectories);
            missing.add(expected);
            expected.keySet().forEach(assigned::add);
            assigned.awaitWritten(); // The next start may have no other evidence.
        }
        if (directories().stream().allMatch(DataDir::isOnline)) {
            trashedAtStart =
                    directories().stream()
                            .flatMap(dir -> trash.topicsIn(dir).stream())
                            .collect(Collectors.toSet());
            var found = new HashSet<>(directoryByPartition.keySet());
            if (directories().stream().anyMatch(DataDir::isOutdated)) {
                found.removeIf(name -> isLastKnownLeader(nodeId, name, image) && isUnwritten(name));
            }
            foundAtStart = found;
        }
    }

    /// A power failure can leave the directory of a new log without any file.
    private boolean mayHaveLog(AssignedReplicas.Id id, TopicPartition name, ClusterImage image) {
        return trash.locationOf(id) != null
                || (image.topic(id.topicId()) != null
                        && (directoryByPartition.containsKey(name)
                                || directories().stream()
                                        .map(DataDir::logs)
                                        .anyMatch(
                                                logs -> logs != null && logs.hasDirectory(name))));
    }

    @Override
    public boolean isMissing(TopicPartition name, Uuid topicId) {
        return missing.contains(topicId, name.partition());
    }

    @Override
    public void replaceMissing(TopicPartition name, Uuid topicId) {
        missing.replace(topicId, name.partition());
    }

    /// Returns true if logs are missing, and their disk may be mounted over the directory.
    /// Thread-safe.
    public boolean awaitsDisk(DataDir directory) {
        return missing.mayReturnTo(directory);
    }

    @Override
    public boolean mayLackRecords(TopicPartition name) {
        var directory = directoryOf(name);
        var logs = directory == null ? null : directory.logs();
        return logs != null && logs.expectsLostRecords();
    }

    /// Also true if the node will be the last known leader once it has registered.
    private static boolean isLastKnownLeader(int nodeId, TopicPartition name, ClusterImage image) {
        var partition = image.partition(name.topic(), name.partition());
        return partition != null
                && (partition.leader() == nodeId || partition.lastKnownElr().contains(nodeId));
    }

    private boolean isUnwritten(TopicPartition name) {
        var logs = directoryByPartition.get(name).logs();
        return !logs.wasWritten(logs.pathOf(name));
    }

    /// Returns true if [#reconcile] found no log of the partition, not even in the trash, and no
    /// directory was offline. After the replacement of a disk, an empty log counts as none: a start
    /// that failed before the registration may have created it. Thread-safe.
    public boolean wasMissingAtStart(TopicPartition partition, Uuid topicId) {
        var found = foundAtStart;
        return found != null && !found.contains(partition) && !trashedAtStart.contains(topicId);
    }

    /// Must be called for each later image, before a log is opened or deleted because of it.
    public void onMetadata(ClusterImage image) {
        enableJournals(image);
        trash.onMetadata(image);
        truncatedCopies.onMetadata(image);
        assigned.onMetadata(image.appliedIndex());
    }

    /// The last release would not replay a journal, so none exists while a rollback is possible.
    private void enableJournals(ClusterImage image) {
        // Enabling takes the lock that appends use, so it is not repeated for every image.
        if (!hasJournals && image.supports(FeatureLevel.DURABLE_WRITES)) {
            hasJournals = true;
            managedDirectories.forEach(ManagedDirectory::enableJournal);
        }
    }

    /// Returns the number of stray partition directories. Thread-safe.
    public int strayCount() {
        return managedDirectories.stream()
                .map(managed -> managed.dir.logs())
                .mapToInt(logs -> logs == null ? 0 : logs.strayCount())
                .sum();
    }

    public List<DataDir> directories() {
        return managedDirectories.stream().map(managed -> managed.dir).toList();
    }

    @Override
    public @Nullable DataDir directoryOf(TopicPartition partition) {
        var managed = directoryByPartition.get(partition);
        return managed == null ? null : managed.dir;
    }

    public List<TopicPartition> partitionsIn(DataDir directory) {
        return directoryByPartition.entrySet().stream()
                .filter(entry -> entry.getValue().dir.equals(directory))
                .map(Map.Entry::getKey)
                .toList();
    }

    public void setRecovery(LogRecoveryManager newRecovery) {
        recovery = newRecovery;
    }

    /// Returns the state of the recovery after an unclean shutdown. Thread-safe.
    public LogRecoveryManager recovery() {
        return recovery;
    }

    @Override
    public PartitionLog open(TopicPartition name, Uuid topicId, LogConfig config) {
        if (unresolvedMoves.contains(name)) {
            throw new UncheckedIOException(
                    new IOException(
                            "a disk error interrupted the move of %s to another directory: restart the node"
                                    .formatted(name)));
        }
        var managed = findOrAssign(name, topicId);
        var id = new AssignedReplicas.Id(topicId, name.partition());
        if (managed.logs().hasDisappeared(name) && managed.dir.isUnchanged()) {
            missing.add(Map.of(id, name)); // The open fails.
        }
        var log = managed.logs().openLog(name, topicId, config);
        assigned.add(id);
        return log;
    }

    @Override
    public void openAsync(
            TopicPartition name,
            Uuid topicId,
            LogConfig config,
            boolean isAwaited,
            BooleanSupplier isAssigned,
            Runnable done) {
        if (assignDirectory(name, topicId) == null) {
            done.run();
            return;
        }
        var managed = findOrAssign(name, topicId);
        boolean exists = assigned.contains(topicId, name.partition());
        var queue = exists ? managed.openExecutor : managed.createExecutor;
        try {
            (isAwaited ? managed.prefetcher : queue)
                    .execute(() -> {
                        if (!unresolvedMoves.contains(name)) {
                            preload(managed, name, topicId, config, isAwaited, isAssigned);
                        }
                        done.run();
                    });
        } catch (RejectedExecutionException _) {
            done.run(); // The node is stopping.
        }
    }

    /// Reads the name's directory first, because [#detach] changes it last.
    private @Nullable ManagedDirectory find(TopicPartition name, Uuid topicId) {
        var current = directoryByPartition.get(name);
        return detached.getOrDefault(new LogName(name, topicId), current);
    }

    private ManagedDirectory findOrAssign(TopicPartition name, Uuid topicId) {
        var found = find(name, topicId);
        return found != null
                ? found
                : directoryByPartition.computeIfAbsent(name, _ -> directoryFor(name, topicId));
    }

    /// Frees the name of removed logs if their directory is stalled, so that a new topic need not
    /// wait for their deletion. Each needs a call of [#onDeletionFinished] later.
    public void detach(TopicPartition name, List<Uuid> topicIds) {
        directoryByPartition.computeIfPresent(
                name,
                (_, managed) -> {
                    if (managed.dir.stalledMs() <= STALLED_MS || unresolvedMoves.contains(name)) {
                        return managed;
                    }
                    topicIds.forEach(id -> detached.putIfAbsent(new LogName(name, id), managed));
                    synchronized (this) {
                        preferred.remove(name, managed.dir);
                        managed.partitions--;
                    }
                    return null;
                });
    }

    /// Returns the directory of a [detached][#detach] log, and null for any other.
    public @Nullable DataDir detachedDirectoryOf(TopicPartition name, Uuid topicId) {
        var managed = detached.get(new LogName(name, topicId));
        return managed == null ? null : managed.dir;
    }

    public void onDeletionFinished(TopicPartition name, Uuid topicId) {
        detached.remove(new LogName(name, topicId));
    }

    @SuppressWarnings("CatchingUnchecked") // The next caller of open gets the same error.
    private void preload(
            ManagedDirectory managed,
            TopicPartition name,
            Uuid topicId,
            LogConfig config,
            boolean isAwaited,
            BooleanSupplier isAssigned) {
        try {
            var logs = managed.logs();
            Runnable load = () -> logs.preloadLog(name, topicId, config, isAssigned);
            if (isAwaited) {
                managed.runAwaitedOpen(name, load);
            } else {
                load.run();
            }
            if (isAssigned.getAsBoolean()) {
                assigned.add(new AssignedReplicas.Id(topicId, name.partition()));
            }
        } catch (RuntimeException | Error e) {
            LOGGER.atDebug()
                    .addKeyValue("partition", name)
                    .setCause(e)
                    .log("failed to preload log");
        }
    }

    /// Returns the directory of a replica, and selects one if it has none yet. Returns null if no
    /// directory is online. Does not use a disk.
    public @Nullable DataDir assignDirectory(TopicPartition name, Uuid topicId) {
        try {
            return findOrAssign(name, topicId).dir;
        } catch (UncheckedIOException error) {
            LOGGER.atDebug()
                    .addKeyValue("partition", name)
                    .setCause(error)
                    .log("failed to select a data directory for the log");
            return null;
        }
    }

    /// Selects the directory for a replica that does not exist yet.
    public synchronized void prefer(TopicPartition name, DataDir directory) {
        preferred.putLast(name, directory);
        if (preferred.size() > PREFERRED_DIRECTORIES_MAX) {
            preferred.pollFirstEntry();
        }
    }

    /// A log that is restored from the trash stays in its directory.
    private synchronized ManagedDirectory directoryFor(TopicPartition name, Uuid topicId) {
        var location = trash.locationOf(new AssignedReplicas.Id(topicId, name.partition()));
        for (var managed : managedDirectories) {
            if (managed.dir.equals(location)) {
                managed.partitions++;
                return managed;
            }
        }
        return selectDirectory(name, topicId);
    }

    public void setRanking(DirectoryRanking newRanking) {
        ranking = newRanking;
    }

    private synchronized ManagedDirectory selectDirectory(TopicPartition name, Uuid topicId) {
        var order = ranking.orderFor(new PartitionId(topicId, name.partition()));
        var requested = preferred.remove(name);
        // The other directories may have no room for the contents of a replaced disk.
        boolean isNew = !missing.isOrWasMissing(new AssignedReplicas.Id(topicId, name.partition()));
        var managed =
                managedDirectories.stream()
                        .filter(candidate -> candidate.dir.isOnline())
                        .min(
                                Comparator.<ManagedDirectory, Boolean>comparing(
                                                p -> p.dir.isCordoned())
                                        .thenComparing(p -> !p.dir.equals(requested))
                                        .thenComparing(p -> p.dir.stalledMs() > STALLED_MS)
                                        .thenComparing(p -> p.dir.diskSpaceLevel())
                                        .thenComparing(p -> isNew && awaitsDisk(p.dir))
                                        .thenComparing(p -> p.dir, order)
                                        .thenComparingInt(p -> p.partitions))
                        .orElseThrow(() ->
                                new UncheckedIOException(
                                        new IOException("no data directory is online")));
        managed.partitions++;
        return managed;
    }

    @Override
    public DiskSpaceLevel diskSpaceLevel(TopicPartition name) {
        var managed = directoryByPartition.get(name);
        return managed == null ? DiskSpaceLevel.ENOUGH : managed.dir.diskSpaceLevel();
    }

    @Override
    public DiskErrorType onDiskError(TopicPartition name, Throwable error) {
        var managed = directoryByPartition.get(name);
        if (managed == null) {
            return DiskErrorType.of(error);
        }
        var errorType = managed.dir.classify(error);
        switch (errorType) {
            case FULL -> managed.dir.onFull();
            case FAILED -> managed.dir.requestProbe();
            case TOO_MANY_FILES ->
                    RepetitionLimiter.atWarn(LOGGER, "too many open files", "too many open files")
                            .setCause(error)
                            .log();
        }
        return errorType;
    }

    @Override
    public void onCorruption() {
        corruptions.incrementAndGet();
    }

    @Override
    public void onRepaired() {
        repairs.incrementAndGet();
    }

    /// Returns the number of times that corruption was detected in a log. Thread-safe.
    public long corruptionsDetected() {
        return corruptions.get();
    }

    /// Returns the number of times that a corrupt log was truncated in order to be replicated
    /// again. Thread-safe.
    public long repairsStarted() {
        return repairs.get();
    }

    void onScrubbed(long bytes) {
        scrubbedBytes.addAndGet(bytes);
    }

    /// Returns the number of segment bytes that the scrubber has verified. Thread-safe.
    public long scrubbedBytes() {
        return scrubbedBytes.get();
    }

    /// Returns the compaction statistics. Thread-safe.
    public CleanerStats cleanerStats() {
        return cleanerStats;
    }

    @Override
    public Executor flusher(TopicPartition name) {
        return directoryByPartition.get(name)::executeWrite;
    }

    @Override
    public Executor syncer(TopicPartition name) {
        return directoryByPartition.get(name)::executeSync;
    }

    @Override
    public JournalBatcher journalBatcher(TopicPartition name, Shard shard) {
        return directoryByPartition.get(name).journalBatcher(shard);
    }

    @Override
    public Executor prefetcher(TopicPartition name) {
        return directoryByPartition.get(name).prefetcher;
    }

    @Override
    public Executor searcher(TopicPartition name) {
        return directoryByPartition.get(name).searchExecutor;
    }

    @Override
    public Executor truncator(TopicPartition name, Uuid topicId) {
        var managed = find(name, topicId);
        return managed == null ? Runnable::run : managed.truncateExecutor;
    }

    @Override
    public Executor remover(TopicPartition name, Uuid topicId) {
        var managed = find(name, topicId);
        return managed == null ? Runnable::run : managed.openExecutor;
    }

    /// Returns the moves that the previous process did not finish. Valid after [#reconcile].
    List<InterruptedMoves.Move> interruptedMoves() {
        return interruptedMoves;
    }

    /// Replaces a log with its complete copy in `target`, and returns the new log. The shard must
    /// have detached the log for the calling thread.
    ///
    /// @throws UncheckedIOException on a disk error, after which `log` must be abandoned
    PartitionLog replace(PartitionLog log, FutureLog copy, DataDir target) {
        var name = log.partition();
        var to = managedDirectories.get(directories().indexOf(target));
        var from =
                directoryByPartition.compute(
                        name,
                        (_, current) -> {
                            if (detached.containsKey(new LogName(name, log.topicId()))) {
                                throw new CancellationException("the replica was removed");
                            }
                            unresolvedMoves.add(name);
                            return current;
                        });
        copy.replace(from.logs(), log);
        directoryByPartition.put(name, to);
        unresolvedMoves.remove(name);
        synchronized (this) {
            from.partitions--;
            to.partitions++;
        }
        return copy.open(log);
    }

    @Override
    public void setAside(TopicPartition name, PartitionLog log, String reason) {
        find(name, log.topicId()).logs().markAsStray(log, reason);
    }

    @Override
    public void setAsideAsLost(TopicPartition name, PartitionLog log, String reason) {
        var logs = find(name, log.topicId()).logs();
        logs.truncatedCopies().onSetAside(log, logs.markAsStray(log, reason));
    }

    @Override
    public void keepTruncated(
            TopicPartition name, PartitionLog log, long offset, boolean areReplaced) {
        find(name, log.topicId()).logs().truncatedCopies().keep(log, offset, areReplaced);
    }

    public TruncatedCopyRetention truncatedCopies() {
        return truncatedCopies;
    }

    @Override
    public void delete(TopicPartition name, PartitionLog log) {
        find(name, log.topicId()).logs().deleteLog(log);
        var id = new AssignedReplicas.Id(log.topicId(), name.partition());
        assigned.remove(id);
        trash.onDeleted(id);
        unregister(name, log.topicId());
    }

    @Override
    public void moveToTrash(TopicPartition name, Uuid topicId) {
        var managed = find(name, topicId);
        if (managed != null) {
            trash.onTrashed(new AssignedReplicas.Id(topicId, name.partition()), managed.dir);
            managed.logs().moveToTrash(name, topicId);
        }
    }

    public TrashedLogs trash() {
        return trash;
    }

    /// Deletes the logs of the topics that were purged from the trash. May block on the disk.
    public void deletePurgedLogs(DataDir directory) {
        if (directory.logs() != null) {
            runIfOnline(directory, _ -> trash.deletePurged(directory));
        }
    }

    /// If a partition is deleted while its directory is offline, its files are deleted at the first
    /// start at which the directory is online again. Its log is released now, because the directory
    /// may recover and receive a partition of the same name, which sets the files aside as a stray.
    @Override
    public void unregister(TopicPartition name, Uuid topicId) {
        if (trash.locationOf(new AssignedReplicas.Id(topicId, name.partition())) == null) {
            missing.remove(topicId, name.partition());
        }
        var found = find(name, topicId);
        var logs = found == null ? null : found.dir.logs();
        if (logs != null) {
            logs.abandonIfOpen(name);
        }
        directoryByPartition.computeIfPresent(
                name,
                (_, managed) -> {
                    if (detached.containsKey(new LogName(name, topicId))) {
                        return managed; // The name belongs to another log.
                    }
                    unresolvedMoves.remove(name);
                    synchronized (this) {
                        managed.partitions--;
                        check(
                                managed.partitions >= 0,
                                "partition count of a data directory is negative: %s",
                                managed.partitions);
                    }
                    return null;
                });
    }

    @Override
    public void abandon(TopicPartition name, PartitionLog log) {
        var logs = find(name, log.topicId()).dir.logs();
        if (logs != null) {
            logs.abandonLog(log);
        }
    }

    public DurationStats flushTimes() {
        return flushTimes.snapshot();
    }

    /// Writes a checkpoint in the background if one is due after this flush.
    @Override
    public void onFlushed(TopicPartition name, long tookNanos) {
        flushTimes.add(tookNanos);
        var managed = directoryByPartition.get(name);
        var logs = managed == null ? null : managed.dir.logs();
        if (logs != null && logs.checkpointDue()) {
            managed.executeWrite(() -> runIfOnline(managed.dir, LogManager::checkpointIfDue));
        }
    }

    @Override
    public void storeLogStart(TopicPartition name, Runnable done) {
        directoryByPartition.get(name).logStartCheckpoint.request(done);
    }

    private static void checkpointIfDue(LogDirectory logs) {
        if (logs.checkpointDue()) { // Another flush may have triggered the checkpoint already.
            logs.checkpoint();
        }
    }

    /// See [ManagedDirectory#runIfOnline].
    void runIfOnline(DataDir directory, Consumer<LogDirectory> step) {
        ManagedDirectory.runIfOnline(directory, step);
    }

    /// Waits for the flushes and recoveries in progress. The caller closes the directories.
    @Override
    public void close() {
        recovery.close();
        managedDirectories.forEach(ManagedDirectory::close);
        assigned.close();
    }
}
