package io.moldau.log.directory;

import io.moldau.env.AtomicFile;
import io.moldau.env.Disk;
import io.moldau.log.layout.PartitionDirectoryName;
import io.moldau.log.layout.PartitionMetadata;
import io.moldau.log.layout.StrayStartFile;
import io.moldau.log.segment.AsyncFileDeleter;
import io.moldau.log.segment.SegmentNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lists, creates and renames the partition directories of one log directory. Thread-safe.
final class PartitionDirectories {
    private static final Logger LOGGER = LoggerFactory.getLogger(PartitionDirectories.class);

    private static final int ENTRIES_PER_TASK = 1_000;
    private static final int READING_THREADS = 8;

    /// The files of a log that hold no records.
    private static final Pattern AUXILIARY_FILE =
            Pattern.compile(
                    "(partition\\.metadata|(leader-epoch|expired-offset)-checkpoint|sync-failed"
                            + "|time-index-coverage"
                            + "|[0-9]{20}\\.(index|timeindex|txnindex|txnchecksums|snapshot))"
                            + "(\\.tmp|\\.deleted)?");

    private final Path root;
    private final Disk disk;
    private final DirectoryCheckpoints checkpoints;
    private final Runnable checkpoint;
    final PartitionNames names;

    /// Partitions whose directory was renamed but whose offsets may still be in a checkpoint file.
    private final Set<TopicPartition> removedSinceCheckpoint = ConcurrentHashMap.newKeySet();

    /// Starts at 1, because an earlier process may have left unsynced directory entries.
    private final AtomicLong createdCount = new AtomicLong(1);

    private final Set<Path> strays = ConcurrentHashMap.newKeySet();

    /// The partitions whose directory this process has seen, and has not renamed since.
    private final Set<TopicPartition> seen = ConcurrentHashMap.newKeySet();

    private long syncedCount;

    /// @param root has the lock file
    /// @param checkpoint writes the checkpoints
    PartitionDirectories(
            Path root, Disk disk, DirectoryCheckpoints checkpoints, Runnable checkpoint) {
        this.root = root;
        this.disk = disk;
        this.checkpoints = checkpoints;
        this.checkpoint = checkpoint;
        var lockInUpperCase = LogDirectory.LOCK.toUpperCase(Locale.ROOT);
        this.names = new PartitionNames(disk.exists(root.resolve(lockInUpperCase)));
    }

    /// Finds the strays, and queues the deletions that earlier processes did not finish.
    void findLeftovers(
            AsyncFileDeleter fileDeleter, Consumer<Path> onStray, Consumer<String> onOtherFile) {
        var numbered = new TreeMap<String, TopicPartition>();
        for (var name : disk.list(root)) {
            PartitionDirectoryName.parse(name).ifPresent(found -> names.onFound(found, name));
            PartitionDirectoryName.parseNumbered(name)
                    .ifPresent(found -> numbered.put(name, found));
            if (PartitionDirectoryName.isDeleted(name)) {
                fileDeleter.add(root.resolve(name), 0);
            } else if (PartitionDirectoryName.parseStray(name).isPresent()) {
                onStrayFound(root.resolve(name));
                onStray.accept(root.resolve(name));
            } else {
                onOtherFile.accept(name);
            }
        }
        numbered.forEach(this::onNumberedFound);
        if (strayCount() > 0) {
            LOGGER.atWarn()
                    .addKeyValue("directory", root)
                    .addKeyValue("strays", strayCount())
                    .log("log directory holds stray partitions; see moldau strays list");
        }
    }

    /// Gives the directory Kafka's name if that has become free, as on another file system.
    private void onNumberedFound(String name, TopicPartition partition) {
        var directory = root.resolve(name);
        var plain = PartitionDirectoryName.of(partition);
        if (hasTopicId(partition, PartitionMetadata.read(disk, directory))
                && !wasWritten(of(partition))
                && isEmptyLog(of(partition))) {
            // A release that does not know numbered directories has created it.
            AsyncFileDeleter.removeTree(disk, of(partition));
            names.release(partition);
        }
        if (disk.exists(of(partition))) {
            var stray = newPath(partition, PartitionDirectoryName.STRAY);
            disk.rename(directory, stray);
            onSetAside(partition, stray, "the partition is also in " + of(partition));
        } else if (disk.exists(root.resolve(plain))) {
            names.onFound(partition, name);
        } else {
            disk.rename(directory, root.resolve(plain));
            names.onFound(partition, plain);
        }
    }

    List<LogName> all() {
        var entries = disk.list(root);
        var logs =
                entries.size() <= ENTRIES_PER_TASK ? logsAmong(entries) : readInParallel(entries);
        logs.forEach(name -> seen.add(name.partition()));
        return logs;
    }

    /// After a restart of the machine, each directory takes several reads from the disk.
    private List<LogName> readInParallel(List<String> entries) {
        try (var readers = Executors.newFixedThreadPool(READING_THREADS)) {
            var parts =
                    entries.stream()
                            .gather(Gatherers.windowFixed(ENTRIES_PER_TASK))
                            .map(part ->
                                    CompletableFuture.supplyAsync(() -> logsAmong(part), readers))
                            .toList();
            return parts.stream().flatMap(part -> part.join().stream()).toList();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private List<LogName> logsAmong(List<String> entries) {
        var logs = new ArrayList<LogName>();
        for (var name : entries) {
            PartitionDirectoryName.parse(name)
                    .or(() -> PartitionDirectoryName.parseNumbered(name))
                    .filter(_ -> disk.isDirectory(root.resolve(name)))
                    .map(partition ->
                            new LogName(
                                    partition, PartitionMetadata.read(disk, root.resolve(name))))
                    .filter(this::isLog)
                    .ifPresent(logs::add);
        }
        return logs;
    }

    /// Makes `source` the directory of a partition that has none. Keeps its checkpointed offsets.
    void moveHere(Path source, TopicPartition partition) {
        disk.rename(source, reserve(partition));
        strays.remove(source);
        seen.add(partition);
    }

    /// Returns true if something other than this process has removed the partition's directory.
    boolean hasDisappeared(TopicPartition partition) {
        return seen.contains(partition) && !disk.exists(of(partition));
    }

    /// Fails once for a directory that [has disappeared][#hasDisappeared], so that the replica
    /// reports the loss before it continues with an empty log.
    void checkNotDisappeared(TopicPartition partition) {
        if (hasDisappeared(partition)) {
            seen.remove(partition);
            var message = "%s was removed while the node was running".formatted(of(partition));
            throw new UncheckedIOException(message, new IOException(message));
        }
    }

    /// Returns true if the directory has a topic id or a segment. A name such as `backup-2024`
    /// alone does not make it a partition directory.
    private boolean isLog(LogName name) {
        return !name.topicId().equals(Uuid.ZERO_UUID)
                || disk.list(of(name.partition())).stream()
                        .anyMatch(file -> SegmentNames.parse(file, SegmentNames.LOG) >= 0);
    }

    /// Renames the partition's directory to a stray one, which only an operator removes.
    Path markAsStray(TopicPartition partition, String reason) {
        keepStartOffset(partition);
        var stray = rename(partition, PartitionDirectoryName.STRAY);
        onSetAside(partition, stray, reason);
        return stray;
    }

    private void keepStartOffset(TopicPartition partition) {
        StrayStartFile.write(disk, of(partition), checkpoints.logStart(partition).orElse(0));
    }

    private void onSetAside(TopicPartition partition, Path renamed, String reason) {
        strays.add(renamed);
        LOGGER.atError()
                .addKeyValue("partition", partition)
                .addKeyValue("topicId", PartitionMetadata.read(disk, renamed))
                .addKeyValue("directory", renamed)
                .addKeyValue("reason", reason)
                .log("partition directory set aside, not deleted; see moldau strays list");
    }

    /// Copies the files of the segments that follow a gap to a new stray directory.
    void setAsideAfterGap(TopicPartition partition, Uuid topicId, List<Path> files) {
        var stray = newPath(partition, PartitionDirectoryName.STRAY);
        disk.createDirectories(stray);
        try {
            PartitionMetadata.write(disk, stray, topicId, true);
            disk.syncDirectory(root);
            for (var file : files) {
                AtomicFile.copy(disk, file, stray.resolve(file.getFileName()), Long.MAX_VALUE);
            }
        } catch (UncheckedIOException e) {
            AsyncFileDeleter.removeTree(
                    disk, stray); // The next attempt copies the originals again.
            throw e;
        }
        strays.add(stray);
        LOGGER.atError()
                .addKeyValue("partition", partition)
                .addKeyValue("directory", stray)
                .addKeyValue("reason", "they follow a gap, and the log has no checkpoint")
                .log("segments set aside, not deleted; see moldau strays list");
    }

    /// Counts a stray directory from before this start.
    void onStrayFound(Path stray) {
        strays.add(stray);
    }

    int strayCount() {
        return strays.size();
    }

    void pruneRemovedStrays() {
        strays.removeIf(stray -> !disk.exists(stray));
    }

    Path of(TopicPartition partition) {
        return root.resolve(names.of(partition));
    }

    /// Returns the path at which the partition's directory is, or may be created.
    Path reserve(TopicPartition partition) {
        return root.resolve(names.reserve(partition));
    }

    /// Returns the partition's directory, creating it if it is missing or belongs to another topic.
    ///
    /// The topic id is not durable until the first flush, so that creating ten thousand partitions
    /// needs no fsync.
    Path getOrCreate(TopicPartition partition, Uuid topicId) {
        var directory = reserve(partition);
        if (disk.exists(directory)) {
            var storedTopicId = PartitionMetadata.read(disk, directory);
            if (storedTopicId.equals(topicId)) {
                return directory;
            }
            if (storedTopicId.equals(Uuid.ZERO_UUID) && wasFlushed(partition)) {
                LOGGER.atError()
                        .addKeyValue("directory", directory)
                        .addKeyValue("topicId", topicId)
                        .log("partition.metadata is corrupt; matching the topic by name");
                PartitionMetadata.write(disk, directory, topicId, true);
                return directory;
            }
            releaseName(partition, storedTopicId);
        }
        clearPreviousCheckpoints(partition);
        disk.createDirectories(directory);
        PartitionMetadata.write(disk, directory, topicId);
        seen.add(partition);
        createdCount.incrementAndGet();
        return directory;
    }

    /// Returns true if the partition's directory exists and has this topic id.
    boolean hasTopicId(TopicPartition partition, Uuid topicId) {
        var directory = of(partition);
        return disk.exists(directory) && PartitionMetadata.read(disk, directory).equals(topicId);
    }

    /// Returns the size of the segments that may hold unflushed records, using only file names and
    /// sizes.
    long unflushedBytes(TopicPartition partition) {
        var directory = of(partition);
        var bases = new TreeMap<Long, String>();
        for (var name : disk.list(directory)) {
            long base = SegmentNames.parse(name, SegmentNames.LOG);
            if (base >= 0) {
                bases.put(base, name);
            }
        }
        long flushed = checkpoints.recoveryPoint(partition).orElse(0);
        long bytes = 0;
        for (var segment : bases.entrySet()) {
            var next = bases.higherKey(segment.getKey());
            if (next == null || next >= flushed) {
                bytes += disk.size(directory.resolve(segment.getValue()));
            }
        }
        return bytes;
    }

    /// Returns true if some of the partition's records were flushed, and therefore its topic id
    /// too. Otherwise an unreadable id was lost in a machine crash: the topic of the records is
    /// unknown, and no flush guaranteed their durability.
    private boolean wasFlushed(TopicPartition partition) {
        return checkpoints.recoveryPoint(partition).orElse(0) > 0;
    }

    /// Frees the directory name for a partition of another topic. A directory with records is
    /// marked as stray, not deleted.
    private void releaseName(TopicPartition partition, Uuid storedTopicId) {
        if (!storedTopicId.equals(Uuid.ZERO_UUID)) {
            displace(partition, "it belongs to another topic of the same name");
        } else if (isEmptyLog(of(partition))) {
            AsyncFileDeleter.removeTree(disk, of(partition));
        } else {
            displace(partition, "its topic id is missing or corrupt");
        }
    }

    /// Like [#markAsStray], but the name stays reserved for the partition.
    private void displace(TopicPartition partition, String reason) {
        var stray = newPath(partition, PartitionDirectoryName.STRAY);
        keepStartOffset(partition);
        forget(partition);
        disk.rename(of(partition), stray);
        onSetAside(partition, stray, reason);
    }

    /// Returns true if the directory has records, or had some that retention has deleted.
    boolean wasWritten(Path directory) {
        return disk.list(directory).stream()
                .anyMatch(name -> {
                    long base = SegmentNames.parse(name, SegmentNames.LOG);
                    return base > 0 || (base == 0 && disk.size(directory.resolve(name)) > 0);
                });
    }

    /// Returns true if the directory holds only what an interrupted creation leaves: no records,
    /// and no files other than a log's.
    private boolean isEmptyLog(Path directory) {
        return disk.list(directory).stream()
                .allMatch(name ->
                        !disk.isDirectory(directory.resolve(name))
                                && (AUXILIARY_FILE.matcher(name).matches()
                                        || disk.size(directory.resolve(name)) == 0));
    }

    /// Durably removes the checkpointed offsets of a previous log with the same name. Otherwise the
    /// new log would inherit its log start offset and recovery point, now or after a crash.
    private synchronized void clearPreviousCheckpoints(TopicPartition partition) {
        if (checkpoints.remove(partition) || removedSinceCheckpoint.contains(partition)) {
            removedSinceCheckpoint.add(partition);
            checkpoint.run();
        }
    }

    /// Renames the partition's directory and returns the new path.
    ///
    /// @param suffix a [PartitionDirectoryName] suffix, which marks the directory as deleted or
    ///   stray
    Path rename(TopicPartition partition, String suffix) {
        var renamed = newPath(partition, suffix);
        rename(partition, renamed);
        return renamed;
    }

    Path newPath(TopicPartition partition, String suffix) {
        return root.resolve(
                PartitionDirectoryName.withSuffix(partition, Uuid.randomUuid(), suffix));
    }

    /// Removes the partition's offsets from the next checkpoint.
    void forget(TopicPartition partition) {
        seen.remove(partition);
        checkpoints.remove(partition);
        removedSinceCheckpoint.add(partition);
    }

    void rename(TopicPartition partition, Path target) {
        forget(partition);
        disk.rename(of(partition), target);
        names.release(partition);
    }

    /// Makes `source` the partition's directory.
    void adopt(Path source, TopicPartition partition) {
        if (disk.exists(reserve(partition))) {
            releaseName(partition, PartitionMetadata.read(disk, of(partition)));
        }
        clearPreviousCheckpoints(partition);
        moveHere(source, partition);
        createdCount.incrementAndGet();
    }

    /// Returns true if a checkpoint file may still list renamed directories.
    boolean hasRemovedPartitions() {
        return !removedSinceCheckpoint.isEmpty();
    }

    /// Returns the partitions that were renamed but may still be listed in a checkpoint file.
    List<TopicPartition> removedPartitions() {
        return List.copyOf(removedSinceCheckpoint);
    }

    /// Records that the checkpoints were written without these partitions.
    void onCheckpointed(List<TopicPartition> removed) {
        removed.forEach(removedSinceCheckpoint::remove);
    }

    /// Makes the entries of all partition directories created so far durable, with one fsync.
    void sync() {
        long until = createdCount.get();
        synchronized (createdCount) {
            if (syncedCount < until) {
                disk.syncDirectory(root);
                syncedCount = until;
            }
        }
    }
}
