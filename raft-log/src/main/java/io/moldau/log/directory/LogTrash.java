package io.moldau.log.directory;

import io.moldau.env.AtomicFile;
import io.moldau.env.Disk;
import io.moldau.log.LogContext;
import io.moldau.log.SyncFailure;
import io.moldau.log.layout.OffsetCheckpoint;
import io.moldau.log.layout.PartitionDirectoryName;
import io.moldau.log.layout.StrayStartFile;
import io.moldau.log.layout.VerifiedFile;
import io.moldau.log.segment.StoredTimestamps;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logs in one log directory whose topics may come back: those of deleted topics that can still
/// be restored, and those that were downloaded from a backup. Thread-safe.
///
/// ```
/// <topic id>.<partition>.trash/     the renamed partition directory
/// <topic id>.<partition>.offsets    its entries of the checkpoint files, one "file offset" a line
/// ```
///
/// The offsets are outside the directory, so that a log whose directory was removed by hand is
/// restored as one that has lost records, and not as an empty log that followers would copy.
public final class LogTrash {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogTrash.class);
    private static final String DIRECTORY = ".trash";
    private static final String OFFSETS = ".offsets";
    private static final String RESTORE = "restore";
    private static final Pattern NAME =
            Pattern.compile("([A-Za-z0-9_-]{22})\\.([0-9]{1,9})\\.(?:trash|offsets)");
    private static final Pattern OFFSET_LINE = Pattern.compile("([a-z-]+) ([0-9]{1,19})\n");

    /// Identifies a log in the trash.
    public record Entry(Uuid topicId, int partition) {
        private String fileName(String suffix) {
            return topicId.toString() + '.' + partition + suffix;
        }
    }

    private final Path root;
    private final Disk disk;
    private final PartitionDirectories directories;
    private final DirectoryCheckpoints checkpoints;
    private final LogContext context;
    private final Set<Entry> entries = ConcurrentHashMap.newKeySet();

    LogTrash(
            Path root,
            LogContext context,
            PartitionDirectories directories,
            DirectoryCheckpoints checkpoints) {
        this.root = root;
        this.context = context;
        this.disk = context.disk();
        this.directories = directories;
        this.checkpoints = checkpoints;
    }

    /// Registers a file of the log directory if an earlier process left it in the trash.
    void onFileFound(String name) {
        var matcher = NAME.matcher(name);
        if (matcher.matches()) {
            entries.add(
                    new Entry(
                            Uuid.fromString(matcher.group(1)), Integer.parseInt(matcher.group(2))));
        }
    }

    /// Returns a live view of the logs in the trash.
    public Set<Entry> entries() {
        return Collections.unmodifiableSet(entries);
    }

    /// Returns [StoredTimestamps#expiredEnd] of a topic's logs, by partition. Blocks.
    ///
    /// @throws UncheckedIOException if a log is unreadable, or leaves the trash meanwhile
    public Map<Integer, Long> expiredEnds(Uuid topicId, long timeMs) {
        var ends = new HashMap<Integer, Long>();
        for (var entry : entries) {
            if (entry.topicId().equals(topicId) && disk.exists(directoryOf(entry))) {
                ends.put(
                        entry.partition(),
                        StoredTimestamps.expiredEnd(disk, directoryOf(entry), timeMs));
            }
        }
        return ends;
    }

    private Path directoryOf(Entry entry) {
        return root.resolve(entry.fileName(DIRECTORY));
    }

    private Path offsetsOf(Entry entry) {
        return root.resolve(entry.fileName(OFFSETS));
    }

    /// Moves the directory of a log that is not open to the trash, and makes it durable in the
    /// background.
    synchronized void add(TopicPartition partition, Uuid topicId) {
        var entry = new Entry(topicId, partition.partition());
        writeOffsets(entry, checkpoints.offsetsOf(partition), false);
        entries.add(entry);
        directories.rename(partition, directoryOf(entry));
        context.backgroundExecutor().execute(() -> sync(entry));
    }

    private void writeOffsets(Entry entry, Map<String, Long> offsets, boolean durable) {
        var lines = new StringBuilder();
        offsets.forEach(
                (file, offset) -> lines.append(file).append(' ').append(offset).append('\n'));
        VerifiedFile.write(disk, offsetsOf(entry), lines.toString(), durable);
    }

    /// Durably adds a closed [StagedLog]. After a crash, its offsets file exists only if its
    /// directory does.
    synchronized void addStaged(
            Entry entry, Path directory, Map<String, Long> offsets, long restoreId) {
        if (entries.contains(entry)) {
            purge(entry);
            disk.syncDirectory(root);
        }
        entries.add(entry);
        disk.rename(directory, directoryOf(entry));
        disk.syncDirectory(root);
        var stamped = new TreeMap<>(offsets);
        stamped.put(RESTORE, restoreId);
        writeOffsets(entry, stamped, true);
    }

    /// Returns true if the restore with this ID has added the whole log. Blocks.
    public synchronized boolean isStaged(Entry entry, long restoreId) {
        return entries.contains(entry)
                && disk.exists(directoryOf(entry))
                && disk.exists(offsetsOf(entry))
                && readOffsets(entry).getOrDefault(RESTORE, -1L) == restoreId;
    }

    /// A clean shutdown flushes only open logs, but promises that all records are durable.
    private void sync(Entry entry) {
        var directory = directoryOf(entry);
        try {
            AtomicFile.force(disk, offsetsOf(entry));
            for (var name : disk.list(directory)) {
                AtomicFile.force(disk, directory.resolve(name));
            }
            disk.syncDirectory(directory);
            disk.syncDirectory(root);
        } catch (UncheckedIOException e) {
            onSyncFailed(entry, e);
        }
    }

    private synchronized void onSyncFailed(Entry entry, UncheckedIOException cause) {
        if (entries.contains(entry)) { // Otherwise it was restored or purged during the flush.
            LOGGER.atWarn()
                    .addKeyValue("directory", directoryOf(entry))
                    .setCause(cause)
                    .log("failed to flush a log in the trash");
            SyncFailure.mark(disk, directoryOf(entry));
        }
    }

    /// Moves a log back to its partition directory. Returns false if it is not in the trash.
    boolean restore(TopicPartition partition, Uuid topicId) {
        var entry = new Entry(topicId, partition.partition());
        return entries.contains(entry) && restore(entry, partition);
    }

    /// The offsets file is deleted last, so the next start repeats an interrupted restoration.
    private synchronized boolean restore(Entry entry, TopicPartition partition) {
        if (!entries.contains(entry)) {
            return false;
        }
        if (disk.exists(directoryOf(entry))) {
            directories.adopt(directoryOf(entry), partition);
        } else {
            directories.getOrCreate(partition, entry.topicId());
        }
        checkpoints.restore(partition, readOffsets(entry));
        context.checkpoint().run();
        VerifiedFile.delete(disk, offsetsOf(entry));
        disk.syncDirectory(root);
        entries.remove(entry);
        return true;
    }

    private Map<String, Long> readOffsets(Entry entry) {
        var offsets = new HashMap<String, Long>();
        var text = VerifiedFile.read(disk, offsetsOf(entry));
        for (var line = OFFSET_LINE.matcher(text); line.find(); ) {
            offsets.put(line.group(1), Long.parseUnsignedLong(line.group(2)));
        }
        offsets.values().removeIf(offset -> offset < 0);
        return offsets;
    }

    /// Deletes a log in the background.
    public synchronized void purge(Entry entry) {
        var renamed = remove(entry, PartitionDirectoryName.DELETED);
        if (disk.exists(renamed)) {
            context.fileDeleter().add(renamed, 0);
        }
    }

    /// Turns a log into a [StrayLog] whose topic name is the topic ID.
    ///
    /// @param reason logged for the operator
    public synchronized void markAsStray(Entry entry, String reason) {
        long startOffset = readOffsets(entry).getOrDefault(OffsetCheckpoint.LOG_STARTS, 0L);
        StrayStartFile.write(disk, directoryOf(entry), startOffset);
        var renamed = remove(entry, PartitionDirectoryName.STRAY);
        if (disk.exists(renamed)) {
            directories.onStrayFound(renamed);
            LOGGER.atError()
                    .addKeyValue("directory", renamed)
                    .addKeyValue("reason", reason)
                    .log("partition directory set aside, not deleted; see moldau strays list");
        }
    }

    private Path remove(Entry entry, String suffix) {
        var name = new TopicPartition(entry.topicId().toString(), entry.partition());
        var renamed =
                root.resolve(PartitionDirectoryName.withSuffix(name, Uuid.randomUuid(), suffix));
        if (disk.exists(directoryOf(entry))) {
            disk.rename(directoryOf(entry), renamed);
        }
        VerifiedFile.delete(disk, offsetsOf(entry));
        entries.remove(entry);
        return renamed;
    }
}
