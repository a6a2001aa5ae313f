package io.moldau.log.directory;

import io.moldau.env.Clock;
import io.moldau.env.Disk;
import io.moldau.log.DeferredFileOps;
import io.moldau.log.EpochCache;
import io.moldau.log.FlushState;
import io.moldau.log.LogConfig;
import io.moldau.log.LogContext;
import io.moldau.log.OffsetChanges;
import io.moldau.log.PartitionLog;
import io.moldau.log.SyncFailure;
import io.moldau.log.journal.Journal;
import io.moldau.log.layout.PartitionDirectoryName;
import io.moldau.log.layout.ScrubPosition;
import io.moldau.log.layout.StrayLog;
import io.moldau.log.producer.ProducerMemory;
import io.moldau.log.segment.AsyncFileDeleter;
import io.moldau.log.segment.FilePool;
import io.moldau.log.segment.PooledFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// One directory of `log.dirs`, with its lock, clean shutdown marker, checkpoints, journal and
/// bounded pool of open files. Thread-safe.
public final class LogDirectory implements AutoCloseable {

    private static final int CLOSING_THREADS = 8;
    private static final int LOCK_STRIPES = 1024;
    public static final String LOCK = ".lock";

    private final Path root;
    private final Disk disk;
    private final Disk.Lock lock;
    private final FilePool files;
    private final AsyncFileDeleter fileDeleter;
    private final Journal journal;
    final LogContext context;
    private final boolean cleanShutdown;
    final DirectoryCheckpoints checkpoints;
    final PartitionDirectories partitionDirectories;
    private final LogTrash trash;
    private final TruncatedCopies truncatedCopies;
    private final LogOpener opener;
    private final Map<TopicPartition, PartitionLog> logs = new ConcurrentHashMap<>();
    private final Object[] partitionLocks = new Object[LOCK_STRIPES];
    private final AtomicLong bytesRecovered = new AtomicLong();
    private final Set<TopicPartition> abandoned = ConcurrentHashMap.newKeySet();
    private final Map<TopicPartition, UncheckedIOException> syncFailures =
            new ConcurrentHashMap<>();
    private final AtomicLong flushedBytes = new AtomicLong(); // Since the last checkpoint.
    private final OffsetChanges offsetChanges = new OffsetChanges();
    private final Map<TopicPartition, DeferredFileOps> releasedLogOps = new ConcurrentHashMap<>();
    private volatile Executor backgroundExecutor = Runnable::run;
    private volatile Executor scanExecutor = task -> backgroundExecutor.execute(task);
    private volatile ProducerMemory producerMemory = ProducerMemory.unlimited();
    private volatile ScrubPosition scrubPosition;
    private volatile boolean expectsLostRecords;
    private boolean closed;

    private LogDirectory(Path root, Disk disk, Clock clock, int maxOpenFiles, Disk.Lock lock) {
        this.root = root;
        Arrays.setAll(partitionLocks, _ -> new Object());
        this.disk = disk;
        this.lock = lock;
        this.files = new FilePool(maxOpenFiles, directory -> SyncFailure.mark(disk, directory));
        this.fileDeleter = new AsyncFileDeleter(disk, clock);
        this.journal =
                new Journal(disk, root, clock, files, task -> backgroundExecutor.execute(task));
        this.cleanShutdown = CleanShutdown.hasMarker(disk, root);
        this.checkpoints = new DirectoryCheckpoints(disk, root);
        this.scrubPosition = ScrubPosition.read(disk, root);
        this.partitionDirectories =
                new PartitionDirectories(root, disk, checkpoints, this::checkpoint);
        this.context =
                new LogContext(
                        disk,
                        files,
                        fileDeleter,
                        journal,
                        clock,
                        this::checkpoint,
                        this::checkpointIfAbove,
                        partitionDirectories::sync,
                        task -> backgroundExecutor.execute(task),
                        task -> scanExecutor.execute(task),
                        flushedBytes,
                        new AtomicLong(),
                        offsetChanges,
                        bytesRecovered::addAndGet,
                        () -> producerMemory);
        this.trash = new LogTrash(root, context, partitionDirectories, checkpoints);
        this.truncatedCopies = new TruncatedCopies(root, context, partitionDirectories);
        this.opener = new LogOpener(context, partitionDirectories, checkpoints, trash);
    }

    /// Creates the directory if it is missing, and locks it.
    ///
    /// @param maxOpenFiles the maximum number of open segment files, excluding those being read
    /// @throws DirectoryInUseException if another process holds the lock
    /// @throws UncheckedIOException if the directory is unusable; the message gives the reason in
    ///   one sentence
    public static LogDirectory open(Path root, Clock clock, int maxOpenFiles) {
        return open(root, Disk.system(), clock, maxOpenFiles);
    }

    /// Opens the directory on the given disk.
    public static LogDirectory open(Path root, Disk disk, Clock clock, int maxOpenFiles) {
        try {
            disk.createDirectories(root);
            var lock = disk.tryLock(root.resolve(LOCK));
            if (lock == null) {
                throw new DirectoryInUseException(
                        "Another process is using the log directory %s.".formatted(root));
            }
            LogDirectory opened = null;
            try {
                var directory = new LogDirectory(root, disk, clock, maxOpenFiles, lock);
                CleanShutdown.deleteMarker(disk, root); // A crash from now on is detected.
                directory.journal.recover();
                directory.partitionDirectories.findLeftovers(
                        directory.fileDeleter,
                        directory.truncatedCopies::onStrayFound,
                        directory.trash::onFileFound);
                opened = directory;
                return directory;
            } finally {
                if (opened == null) {
                    lock.close();
                }
            }
        } catch (UncheckedIOException e) {
            throw new UncheckedIOException(
                    "The log directory %s cannot be used: %s"
                            .formatted(root, e.getCause().getMessage()),
                    e.getCause());
        }
    }

    /// Sets the executor for file operations that may block. Until this is called, each log runs
    /// them on its own thread.
    public void setBackgroundExecutor(Executor executor) {
        backgroundExecutor = executor;
    }

    /// Sets the executor for reads of up to a whole segment, for which no request waits. By
    /// default, they share the background executor.
    public void setScanExecutor(Executor executor) {
        scanExecutor = executor;
    }

    /// Limits the producer state of the logs that are opened from now on.
    public void setProducerMemory(ProducerMemory memory) {
        producerMemory = memory;
    }

    public Path root() {
        return root;
    }

    public Journal journal() {
        return journal;
    }

    /// Returns the partition's directory, which does not exist if it has none. Does no I/O.
    public Path pathOf(TopicPartition partition) {
        return partitionDirectories.of(partition);
    }

    /// Declares that the directory may have lost its unflushed records before this start, and that
    /// the node reports that to the cluster. Recovery then does not take their absence for
    /// corruption. Must be called before a log is opened.
    public void expectLostRecords() {
        expectsLostRecords = true;
    }

    /// See [#expectLostRecords()].
    public boolean expectsLostRecords() {
        return expectsLostRecords;
    }

    /// Makes the existence of the partition directories that were created so far durable.
    ///
    /// @throws UncheckedIOException if the sync fails
    public void syncPartitionDirectories() {
        partitionDirectories.sync();
    }

    public boolean hasDirectory(TopicPartition partition) {
        return disk.isDirectory(pathOf(partition));
    }

    /// Returns true if something other than this process has removed the directory of a log that is
    /// not open.
    public boolean hasDisappeared(TopicPartition partition) {
        return !isLoaded(partition) && partitionDirectories.hasDisappeared(partition);
    }

    /// Returns true if the last shutdown was clean, so logs open without recovery.
    public boolean cleanShutdown() {
        return cleanShutdown;
    }

    /// Returns all partition directories on disk, including those that are not open or not assigned
    /// to this node.
    public List<LogName> partitions() {
        return partitionDirectories.all();
    }

    /// Opens the partition's log, recovering or creating it as needed. Different partitions may be
    /// opened concurrently.
    ///
    /// A directory that belongs to another topic id with the same name is marked as stray.
    ///
    /// @throws UncheckedIOException if an I/O operation fails, or an earlier fsync of this log
    ///   failed
    public PartitionLog openLog(TopicPartition partition, Uuid topicId, LogConfig config) {
        var failure = syncFailures.get(partition);
        if (failure != null) {
            throw SyncFailure.rejectReopen(disk, partitionDirectories.of(partition), failure);
        }
        var log = logs.get(partition);
        if (log == null) {
            log = openOnce(partition, topicId, config);
        }
        if (!log.topicId().equals(topicId)) {
            throw new IllegalStateException(
                    "log of %s is open with topic id %s, but %s was requested"
                            .formatted(partition, log.topicId(), topicId));
        }
        // If flushed records were lost, checkpoint the lower offsets now. Otherwise the next
        // recovery would treat the records appended at those offsets as flushed and compacted.
        checkpoints.lowerAfterLoss(log, this::checkpoint);
        return log;
    }

    private PartitionLog openOnce(TopicPartition partition, Uuid topicId, LogConfig config) {
        synchronized (lockFor(partition)) {
            var log = logs.get(partition);
            if (log == null) {
                partitionDirectories.checkNotDisappeared(partition);
                awaitReleasedLogs(partition);
                journal.released().settle(pathOf(partition));
                log =
                        opener.open(
                                partition,
                                topicId,
                                config,
                                cleanShutdown && !abandoned.contains(partition),
                                expectsLostRecords && !abandoned.contains(partition));
                flushRecovered(log);
                logs.put(partition, log);
                offsetChanges.onChanged();
            }
            return log;
        }
    }

    /// No checkpoint says how many of the recovered records were synced and acknowledged. Without
    /// this flush, an only replica would hide them from consumers at first.
    private void flushRecovered(PartitionLog log) {
        if (!log.needsSync()) {
            return;
        }
        try {
            var ticket = log.beginFlush();
            ticket.sync();
            log.completeFlush(ticket);
        } catch (UncheckedIOException e) {
            abandonLog(log);
            throw e;
        }
    }

    /// Waits for the file operations of the logs that may have had the partition's path.
    private void awaitReleasedLogs(TopicPartition partition) {
        partitionDirectories.reserve(partition); // No other log can release the path after this.
        releasedLogOps.forEach((released, ops) -> {
            if (partitionDirectories.names.collide(released, partition)) {
                ops.awaitTermination();
                releasedLogOps.remove(released, ops);
            }
        });
    }

    /// Returns the striped lock for the partition, which few other partitions share.
    private Object lockFor(TopicPartition partition) {
        return partitionLocks[Math.floorMod(partition.hashCode(), partitionLocks.length)];
    }

    /// Loads a log in advance, so that [#openLog] does not have to recover it. Does nothing if the
    /// log is open or its directory no longer exists.
    ///
    /// @throws UncheckedIOException if an I/O operation fails
    public void preloadLog(TopicPartition partition, Uuid topicId, LogConfig config) {
        preloadLog(
                partition,
                topicId,
                config,
                () -> partitionDirectories.hasTopicId(partition, topicId));
    }

    /// Loads a log in advance, and creates it if it is missing.
    ///
    /// @param isWanted returns false once the log is about to be deleted
    /// @throws UncheckedIOException if an I/O operation fails
    public void preloadLog(
            TopicPartition partition, Uuid topicId, LogConfig config, BooleanSupplier isWanted) {
        synchronized (lockFor(partition)) {
            if (!isLoaded(partition)
                    && !partitionDirectories.hasDisappeared(partition)
                    && isWanted.getAsBoolean()) {
                openLog(partition, topicId, config);
            }
        }
    }

    /// Returns true if the log is open, so that [#openLog] does not have to load it.
    public boolean isLoaded(TopicPartition partition) {
        return logs.containsKey(partition);
    }

    /// Returns the start offset of a log, whether or not it is open. Does no I/O.
    public long startOffset(TopicPartition partition) {
        var log = logs.get(partition);
        return log == null ? checkpoints.logStart(partition).orElse(0) : log.logStartOffset();
    }

    /// Returns true if a checkpoint shows that the partition has had records here. Does no I/O.
    public boolean hasCheckpointedRecords(TopicPartition partition) {
        return checkpoints.recoveryPoint(partition).orElse(0) > 0
                || checkpoints.highWatermark(partition) > 0;
    }

    /// The offsets of a log's records; `end` is exclusive.
    public record OffsetRange(long start, long end) {}

    /// Returns the offsets of a log that has not been opened since a clean shutdown, and otherwise
    /// null. Does no I/O.
    public @Nullable OffsetRange checkpointedRange(TopicPartition partition) {
        var end = checkpoints.recoveryPoint(partition);
        return !cleanShutdown
                        || end.isEmpty()
                        || isLoaded(partition)
                        || abandoned.contains(partition)
                ? null
                : new OffsetRange(checkpoints.logStart(partition).orElse(0), end.getAsLong());
    }

    /// Estimates the bytes that [#openLog] must recover; 0 if the log is open or the last shutdown
    /// was clean.
    public long bytesToRecover(TopicPartition partition) {
        return cleanShutdown || isLoaded(partition)
                ? 0
                : partitionDirectories.unflushedBytes(partition);
    }

    /// Returns the bytes recovered since startup, counted as in [#bytesToRecover].
    public long bytesRecovered() {
        return bytesRecovered.get();
    }

    /// Opens a log that was just moved here. All of its files are durable.
    PartitionLog openMoved(TopicPartition partition, Uuid topicId, LogConfig config) {
        synchronized (lockFor(partition)) {
            var log =
                    logs.computeIfAbsent(
                            partition, _ -> opener.open(partition, topicId, config, true, false));
            offsetChanges.onChanged();
            return log;
        }
    }

    /// Renames the log's directory immediately and deletes it after `file.delete.delay.ms`. No
    /// other thread may be using the log.
    public void deleteLog(PartitionLog log) {
        synchronized (lockFor(log.partition())) {
            logs.remove(log.partition(), log);
            var files = release(log);
            var renamed = renameForDeletion(log.partition());
            fileDeleter.add(renamed, log.config().fileDeleteDelayMs(), files);
        }
    }

    /// Durably deletes a log whose copy in another directory is complete. No checkpoint omits the
    /// log while a crash could still restore it.
    void deleteMoved(PartitionLog log) {
        synchronized (lockFor(log.partition())) {
            synchronized (this) {
                deleteLog(log);
                disk.syncDirectory(root);
            }
        }
    }

    /// Moves the partition's log, if it has one, to the [LogTrash], from which [#openLog] restores
    /// it. No other thread may be using the log.
    public void moveToTrash(TopicPartition partition, Uuid topicId) {
        synchronized (lockFor(partition)) {
            var log = logs.get(partition);
            if (log != null) {
                checkpoints.retain(log);
                logs.remove(partition, log);
                release(log);
                log.deferredOps().awaitTermination();
            }
            if (partitionDirectories.hasTopicId(partition, topicId)) {
                if (syncFailures.remove(partition) != null) {
                    SyncFailure.mark(disk, partitionDirectories.of(partition));
                }
                journal.released().settleBeforeRename(pathOf(partition));
                trash.add(partition, topicId);
            }
        }
    }

    public LogTrash trash() {
        return trash;
    }

    /// Like [#deleteLog], for a log that is not open.
    public void deleteClosedLog(TopicPartition partition) {
        checkClosed(partition);
        fileDeleter.add(renameForDeletion(partition), LogConfig.defaults().fileDeleteDelayMs());
    }

    /// Turns a log that is not open into a [StrayLog].
    ///
    /// @param reason logged for the operator
    public Path markAsStray(TopicPartition partition, String reason) {
        checkClosed(partition);
        if (syncFailures.containsKey(partition)) { // The stray may be restored later.
            SyncFailure.mark(disk, partitionDirectories.of(partition));
        }
        journal.released().settleBeforeRename(pathOf(partition));
        var stray = partitionDirectories.markAsStray(partition, reason);
        syncFailures.remove(partition);
        return stray;
    }

    /// Like [#deleteLog], but the files are kept as a [StrayLog].
    public Path markAsStray(PartitionLog log, String reason) {
        synchronized (lockFor(log.partition())) {
            log.deferredOps().runPending();
            checkpoints.retain(log); // The stray takes the start offset from there.
            logs.remove(log.partition(), log);
            release(log);
            journal.released().settleBeforeRename(log.directory());
            return partitionDirectories.markAsStray(log.partition(), reason);
        }
    }

    private void checkClosed(TopicPartition partition) {
        if (isLoaded(partition)) {
            throw new IllegalStateException("log of %s is open".formatted(partition));
        }
    }

    /// Returns the latest leader epoch in the checkpoint of a log that is not open, or -1 if there
    /// is none.
    public int latestEpoch(TopicPartition partition) {
        return EpochCache.latestIn(disk, partitionDirectories.of(partition));
    }

    public Disk disk() {
        return disk;
    }

    public TruncatedCopies truncatedCopies() {
        return truncatedCopies;
    }

    public List<StrayLog> strays() {
        return StrayLog.in(disk, root);
    }

    /// Returns true if a log was ever written in this partition directory or stray.
    public boolean wasWritten(Path directory) {
        return partitionDirectories.wasWritten(directory);
    }

    /// Deletes the closed log of this topic if nothing was ever written to it.
    public void removeUnwritten(TopicPartition partition, Uuid topicId) {
        if (partitionDirectories.hasTopicId(partition, topicId) && !wasWritten(pathOf(partition))) {
            deleteClosedLog(partition);
        }
    }

    /// Makes a stray the log of a partition that is not open. Opening the log recovers it.
    public void restoreStray(StrayLog stray, TopicPartition partition) {
        checkClosed(partition);
        abandoned.add(partition);
        if (disk.exists(pathOf(partition))) {
            markAsStray(partition, "a stray with the records of the partition replaces it");
        }
        partitionDirectories.moveHere(stray.path(), partition);
        disk.syncDirectory(root);
    }

    /// Returns the number of [StrayLog]s. Does no I/O.
    public int strayCount() {
        return partitionDirectories.strayCount();
    }

    /// Stops counting the strays that an operator has removed. Call every few seconds.
    public void pruneRemovedStrays() {
        partitionDirectories.pruneRemovedStrays();
    }

    private Path renameForDeletion(TopicPartition partition) {
        syncFailures.remove(partition);
        var directory = pathOf(partition);
        var renamed = partitionDirectories.rename(partition, PartitionDirectoryName.DELETED);
        journal.released().discard(directory);
        return renamed;
    }

    /// Releases a log after a disk failure, without any I/O. The next [#openLog] recovers it,
    /// unless the failure was a failed fsync.
    public void abandonLog(PartitionLog log) {
        abandoned.add(log.partition());
        if (log.syncFailure() != null) {
            syncFailures.put(log.partition(), log.syncFailure());
        }
        checkpoints.retain(log);
        logs.remove(log.partition(), log);
        release(log);
    }

    /// Lets the journal reuse and delete its files. An abandoned log that is never opened again,
    /// because its partition is gone, would otherwise keep them. Call every few seconds. Blocks.
    public void maintainJournal() {
        journal.maintain();
        for (var partition : abandoned) {
            if (journal.released().contains(pathOf(partition))
                    && !syncFailures.containsKey(partition)) {
                synchronized (lockFor(partition)) {
                    var pending = releasedLogOps.get(partition);
                    if (pending == null || !pending.isRunning()) {
                        journal.released().trySettle(pathOf(partition));
                    }
                }
            }
        }
    }

    /// Like [#abandonLog], for whichever log of the partition is open or being loaded, if any.
    public void abandonIfOpen(TopicPartition partition) {
        synchronized (lockFor(partition)) {
            var log = logs.get(partition);
            if (log != null) {
                abandonLog(log);
            }
        }
    }

    /// Releases the log. The next open of the partition waits for any file operation that is still
    /// running in its directory.
    private List<PooledFile> release(PartitionLog log) {
        var files = log.release();
        // The partition of a deleted topic is usually never opened again.
        releasedLogOps.values().removeIf(ops -> !ops.isRunning());
        if (log.deferredOps().isRunning()) {
            releasedLogOps.put(log.partition(), log.deferredOps());
        }
        return files;
    }

    /// Writes the recovery points, log start offsets, high watermarks and compaction progress. Call
    /// after records were deleted or compacted.
    public synchronized void checkpoint() {
        flushedBytes.set(0);
        var removed = partitionDirectories.removedPartitions();
        offsetChanges.write(true, () -> checkpoints.write(logs.values(), !removed.isEmpty()));
        partitionDirectories.onCheckpointed(removed);
    }

    /// A checkpoint visits all logs, and thousands of them may be truncated after a failover. Most
    /// lose only records that no checkpoint covers.
    private synchronized void checkpointIfAbove(TopicPartition partition, long offset) {
        if (checkpoints.mayBeAbove(partition, offset)) {
            checkpoint();
        }
    }

    /// Like [#checkpoint()], but costs nothing if all logs have been idle. Call periodically.
    public void checkpointIfChanged() {
        if (offsetChanges.anySinceCheckpoint() || checkpointDue()) {
            checkpoint();
        }
    }

    /// Returns true if a checkpoint should be written before the next scheduled one: either so much
    /// was flushed since the last one that recovery would be slow, or the last one lists deleted
    /// logs, so that creating a log of the same name would have to wait for a new one.
    public boolean checkpointDue() {
        return flushedBytes.get() >= FlushState.UNFLUSHED_BYTES_MAX
                || partitionDirectories.hasRemovedPartitions();
    }

    /// Writes only the high watermarks, without fsync. They may be stale or lost, because a replica
    /// learns its high watermark again from replication.
    public synchronized void checkpointHighWatermarks() {
        if (offsetChanges.anySinceHighWatermarks()) {
            offsetChanges.write(false, () -> checkpoints.writeHighWatermarks(logs.values(), false));
        }
    }

    /// Closes files that have not been used recently. If the directory of an open file has
    /// disappeared, closes all, so that the log fails instead of writing to deleted files. Call
    /// every few seconds.
    public void closeIdleFiles() {
        files.closeIdle();
        if (!files.directories().stream().allMatch(disk::exists)) {
            files.close();
        }
    }

    /// Returns true if any file is due for deletion.
    public boolean isSweepDue() {
        return fileDeleter.isDue();
    }

    /// Deletes the files that are due. Throttled, to leave disk bandwidth for requests.
    public void sweep() {
        fileDeleter.sweep();
    }

    /// Permanently stops [#sweep()]. The remaining files are deleted after the next start.
    public void stopSweeping() {
        fileDeleter.close();
    }

    /// Makes the log start offsets durable; see [PartitionLog#durableStartOffset()].
    public synchronized void checkpointLogStarts() {
        checkpoints.writeLogStarts(logs.values());
    }

    /// Returns the scrub progress in this directory, which persists across restarts.
    public ScrubPosition scrubPosition() {
        return scrubPosition;
    }

    /// Saves the scrub progress. If it is lost, the segments are scrubbed again.
    ///
    /// @throws UncheckedIOException if the write fails; this process still uses the new position
    public synchronized void saveScrubPosition(ScrubPosition position) {
        scrubPosition = position;
        position.write(disk, root);
    }

    /// Deletes all files that await deletion immediately, to free disk space. Reads in progress
    /// keep their open files.
    public void sweepAll() {
        fileDeleter.sweepAll();
    }

    public long usableBytes() {
        return disk.usableBytes(root);
    }

    /// Returns the used and the usable bytes. As in `df`, the blocks that the file system reserves
    /// do not count.
    public long capacityBytes() {
        return disk.totalBytes(root) - disk.reservedBytes(root);
    }

    public long totalBytes() {
        return disk.totalBytes(root);
    }

    /// Flushes and closes all logs, writes the clean shutdown marker and releases the lock. The
    /// shard threads must have stopped.
    @Override
    public void close() {
        if (closed) {
            return;
        }
        // Close in parallel, so that the disk can combine concurrent fsyncs.
        try (var closers = Executors.newFixedThreadPool(CLOSING_THREADS)) {
            closeOn(closers);
        }
    }

    /// Like [#close()], but closes the logs on `closers`.
    public void closeOn(Executor closers) {
        if (closed) {
            return;
        }
        closed = true;
        fileDeleter.close();
        // A log that is not open is clean only if it has not failed, and the previous shutdown was.
        boolean clean =
                logs.keySet().containsAll(abandoned)
                        && (cleanShutdown || logs.size() == partitions().size());
        try {
            clean &= CleanShutdown.closeLogs(disk, root, logs.values(), closers);
            clean &= journal.close();
            syncFailures
                    .keySet()
                    .forEach(name -> SyncFailure.mark(disk, partitionDirectories.of(name)));
            checkpoint();
            if (clean) {
                CleanShutdown.writeMarker(disk, root);
            }
        } finally {
            journal.abandon();
            files.close();
            lock.close();
        }
    }

    /// Releases all resources without flushing, like a killed process. The logs are recovered at
    /// the next start.
    public void abandon() {
        closed = true;
        fileDeleter.close();
        logs.values().forEach(PartitionLog::release);
        journal.abandon();
        files.close();
        lock.close();
    }
}
