package io.moldau.log;

import io.moldau.env.Disk;
import io.moldau.log.segment.SegmentNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lists, creates and renames the partition directories of one log directory. Thread-safe.
final class PartitionFolders {
    private static final Logger LOGGER = LoggerFactory.getLogger(PartitionFolders.class);

    /// The files of a log that hold no records.
    private static final Pattern AUXILIARY_FILE =
            Pattern.compile(
                    "(partition\\.metadata|leader-epoch-checkpoint|sync-failed"
                            + "|[0-9]{20}\\.(index|timeindex|txnindex|snapshot))(\\.tmp|\\.deleted)?");

    private final Path root;
    private final Disk disk;
    private final DirectoryCheckpoints checkpoints;
    private final Runnable checkpoint;

    /// Partitions whose directory was renamed but whose offsets may still be in a checkpoint file.
    private final Set<TopicPartition> putAside = ConcurrentHashMap.newKeySet();

    /// Starts at 1, because an earlier process may have left unsynced directory entries.
    private final AtomicLong made = new AtomicLong(1);

    private final Set<Path> strays = ConcurrentHashMap.newKeySet();

    private long synced;

    /// @param checkpoint writes the checkpoints
    PartitionFolders(Path root, Disk disk, DirectoryCheckpoints checkpoints, Runnable checkpoint) {
        this.root = root;
        this.disk = disk;
        this.checkpoints = checkpoints;
        this.checkpoint = checkpoint;
    }

    List<LogName> all() {
        var names = new ArrayList<LogName>();
        for (var name : disk.list(root)) {
            FolderName.parse(name)
                    .filter(_ -> disk.isDirectory(root.resolve(name)))
                    .map(partition ->
                            new LogName(
                                    partition, PartitionMetadata.read(disk, root.resolve(name))))
                    .filter(this::isLog)
                    .ifPresent(names::add);
        }
        return names;
    }

    /// Returns true if the directory has a topic id or a segment. A name such as `backup-2024`
    /// alone does not make it a partition directory.
    private boolean isLog(LogName name) {
        return !name.topicId().equals(Uuid.ZERO_UUID)
                || disk.list(of(name.partition())).stream()
                        .anyMatch(file -> SegmentNames.parse(file, SegmentNames.LOG) >= 0);
    }

    /// Renames the partition's directory to a stray one, which only an operator removes.
    void setAside(TopicPartition partition, String reason) {
        var topicId = PartitionMetadata.read(disk, of(partition));
        var aside = putAside(partition, FolderName.STRAY);
        strays.add(aside);
        LOGGER.atError()
                .addKeyValue("partition", partition)
                .addKeyValue("topicId", topicId)
                .addKeyValue("directory", aside)
                .addKeyValue("reason", reason)
                .log("partition directory set aside, not deleted; see moldau strays list");
    }

    /// Counts a stray directory from before this start.
    void onStrayFound(Path stray) {
        strays.add(stray);
    }

    int strayCount() {
        return strays.size();
    }

    void forgetRemovedStrays() {
        strays.removeIf(stray -> !disk.exists(stray));
    }

    Path of(TopicPartition partition) {
        return root.resolve(FolderName.of(partition));
    }

    /// Returns the partition's directory, creating it if it is missing or belongs to another topic.
    ///
    /// The topic id is not durable until the first flush, so that creating ten thousand partitions
    /// needs no fsync.
    Path make(TopicPartition partition, Uuid topicId) {
        var folder = of(partition);
        if (disk.exists(folder)) {
            var found = PartitionMetadata.read(disk, folder);
            if (found.equals(topicId)) {
                return folder;
            }
            if (found.equals(Uuid.ZERO_UUID) && wasFlushed(partition)) {
                LOGGER.atError()
                        .addKeyValue("folder", folder)
                        .addKeyValue("topicId", topicId)
                        .log("partition.metadata is corrupt; matching the topic by name");
                PartitionMetadata.write(disk, folder, topicId, true);
                return folder;
            }
            giveUp(partition, found);
        }
        forgetFormer(partition);
        disk.createDirectories(folder);
        PartitionMetadata.write(disk, folder, topicId);
        made.incrementAndGet();
        return folder;
    }

    /// Returns true if the partition's directory exists and has this topic id.
    boolean isOf(TopicPartition partition, Uuid topicId) {
        var folder = of(partition);
        return disk.exists(folder) && PartitionMetadata.read(disk, folder).equals(topicId);
    }

    /// Returns the size of the segments that may hold unflushed records, using only file names and
    /// sizes.
    long unflushedBytes(TopicPartition partition) {
        var folder = of(partition);
        var bases = new TreeMap<Long, String>();
        for (var name : disk.list(folder)) {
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
                bytes += disk.size(folder.resolve(segment.getValue()));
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
    private void giveUp(TopicPartition partition, Uuid found) {
        if (!found.equals(Uuid.ZERO_UUID)) {
            setAside(partition, "it belongs to another topic of the same name");
        } else if (isEmptyLog(of(partition))) {
            Trash.removeTree(disk, of(partition));
        } else {
            setAside(partition, "its topic id is missing or corrupt");
        }
    }

    /// Returns true if the directory holds only what an interrupted creation leaves: no records,
    /// and no files other than a log's.
    private boolean isEmptyLog(Path folder) {
        return disk.list(folder).stream()
                .allMatch(name ->
                        !disk.isDirectory(folder.resolve(name))
                                && (AUXILIARY_FILE.matcher(name).matches()
                                        || disk.size(folder.resolve(name)) == 0));
    }

    /// Durably removes the checkpointed offsets of a previous log with the same name. Otherwise the
    /// new log would inherit its log start offset and recovery point, now or after a crash.
    private synchronized void forgetFormer(TopicPartition partition) {
        if (checkpoints.forget(partition) || putAside.contains(partition)) {
            putAside.add(partition);
            checkpoint.run();
        }
    }

    /// Renames the partition's directory and returns the new path.
    ///
    /// @param suffix a [FolderName] suffix, which marks the directory as deleted or stray
    Path putAside(TopicPartition partition, String suffix) {
        checkpoints.forget(partition);
        putAside.add(partition);
        var aside = root.resolve(FolderName.aside(partition, Uuid.randomUuid(), suffix));
        disk.rename(of(partition), aside);
        return aside;
    }

    /// Returns true if a checkpoint file may still list renamed directories.
    boolean hasGone() {
        return !putAside.isEmpty();
    }

    /// Returns the partitions that were renamed but may still be listed in a checkpoint file.
    List<TopicPartition> gone() {
        return List.copyOf(putAside);
    }

    /// Records that the checkpoints were written without these partitions.
    void onForgotten(List<TopicPartition> gone) {
        gone.forEach(putAside::remove);
    }

    /// Makes the entries of all partition directories created so far durable, with one fsync.
    void sync() {
        long until = made.get();
        synchronized (made) {
            if (synced < until) {
                disk.syncDirectory(root);
                synced = until;
            }
        }
    }
}
