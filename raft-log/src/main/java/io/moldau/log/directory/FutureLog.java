package io.moldau.log.directory;

import io.moldau.env.Disk;
import io.moldau.env.Invariant;
import io.moldau.log.LogFiles;
import io.moldau.log.PartitionLog;
import io.moldau.log.directory.DirectoryCheckpoints.Offsets;
import io.moldau.log.layout.CheckpointFile;
import io.moldau.log.layout.PartitionDirectoryName;
import io.moldau.log.layout.PartitionMetadata;
import io.moldau.log.segment.AsyncFileDeleter;
import io.moldau.log.segment.SegmentNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The copy of a log in the directory to which it is being moved:
/// `<topic>-<partition>.<id>-future`.
///
/// ```
/// 1. create     the future directory, with its move file
/// 2. copy       the files, while the original stays in use; see LogCopier
/// 3. complete   all files are synced, and then the move file gets the log's offsets
/// 4. commit     the original is renamed for deletion, and its log directory is synced
/// 5. promote    the future directory gets the partition's name
/// ```
///
/// The original is the replica for as long as it has its name. The copy is the replica only if it
/// is complete and no original exists. Nothing is appended between steps 3 and 5, so a crash at any
/// step leaves exactly one replica, which has all records.
public final class FutureLog {
    private static final Logger LOGGER = LoggerFactory.getLogger(FutureLog.class);

    /// The partition, the time of the last update and, once the copy is complete, its offsets.
    static final String FILE = "move";

    private static final int PENDING_LINES = 3;
    private static final int COMPLETE_LINES = 7;

    private final LogDirectory target;
    private final Disk disk;
    private final Path path;
    private final LogName name;
    private long updatedMs;
    private @Nullable Offsets offsets;

    private FutureLog(LogDirectory target, Path path, LogName name) {
        this.target = target;
        this.disk = target.context.disk();
        this.path = path;
        this.name = name;
    }

    /// Durably creates an empty copy, so that the move continues after a restart.
    ///
    /// @throws UncheckedIOException on a disk error
    public static FutureLog create(LogDirectory target, LogName name) {
        var future =
                new FutureLog(target, pathIn(target, name, PartitionDirectoryName.FUTURE), name);
        future.disk.createDirectories(future.path);
        PartitionMetadata.write(future.disk, future.path, name.topicId(), true);
        future.markIncomplete();
        future.disk.syncDirectory(target.root());
        return future;
    }

    private static Path pathIn(LogDirectory target, LogName name, String suffix) {
        return target.root()
                .resolve(
                        PartitionDirectoryName.withSuffix(
                                name.partition(), Uuid.randomUuid(), suffix));
    }

    /// Returns the copies that an earlier process left, and removes those that cannot be
    /// identified.
    public static List<FutureLog> load(LogDirectory target) {
        var disk = target.context.disk();
        var futures = new ArrayList<FutureLog>();
        for (var entry : disk.list(target.root())) {
            var path = target.root().resolve(entry);
            if (PartitionDirectoryName.isFuture(entry) && disk.isDirectory(path)) {
                read(target, path)
                        .ifPresentOrElse(
                                futures::add,
                                () -> setAside(target, path, "its move file is corrupt"));
            }
        }
        return futures;
    }

    private static Optional<FutureLog> read(LogDirectory target, Path path) {
        var disk = target.context.disk();
        var lines = CheckpointFile.read(disk, path.resolve(FILE)).orElse(List.of());
        if (lines.size() != PENDING_LINES && lines.size() != COMPLETE_LINES) {
            return Optional.empty();
        }
        try {
            var partition = new TopicPartition(lines.get(0), Integer.parseInt(lines.get(1)));
            var future =
                    new FutureLog(
                            target,
                            path,
                            new LogName(partition, PartitionMetadata.read(disk, path)));
            long[] numbers = lines.stream().skip(2).mapToLong(Long::parseLong).toArray();
            future.updatedMs = numbers[0];
            if (lines.size() == COMPLETE_LINES) {
                future.offsets = new Offsets(numbers[1], numbers[2], numbers[3], numbers[4]);
            }
            return Optional.of(future);
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    public LogName name() {
        return name;
    }

    Disk disk() {
        return disk;
    }

    Path path() {
        return path;
    }

    /// Returns when the copy was started or completed.
    public long updatedMs() {
        return updatedMs;
    }

    public boolean isComplete() {
        return offsets != null;
    }

    /// Returns true if the target already has a directory with the partition's name.
    public boolean isNameInUse() {
        return disk.exists(target.partitionDirectories.of(name.partition()));
    }

    /// Must be called before the original of a complete copy is used again.
    public void markIncomplete() {
        write(null);
    }

    /// Step 3. The files must be durable.
    ///
    /// @param dataLossEndOffset see `RecoveryLoss.endOffset()`. Only the target's checkpoint stores
    ///   it, which is durable before step 4
    void markComplete(Offsets logOffsets, long dataLossEndOffset) {
        target.checkpoints.putDataLoss(name.partition(), dataLossEndOffset);
        write(logOffsets);
        checkpoint();
    }

    private void write(@Nullable Offsets newOffsets) {
        updatedMs = target.context.clock().wallMs();
        var values =
                new ArrayList<Object>(
                        List.of(name.partition().topic(), name.partition().partition(), updatedMs));
        if (newOffsets != null) {
            values.addAll(
                    List.of(
                            newOffsets.start(),
                            newOffsets.end(),
                            newOffsets.highWatermark(),
                            newOffsets.cleanedUpTo()));
        }
        CheckpointFile.write(
                disk, path.resolve(FILE), values.stream().map(String::valueOf).toList(), true);
        offsets = newOffsets;
    }

    private void checkpoint() {
        target.checkpoints.put(name.partition(), Objects.requireNonNull(offsets));
        target.checkpoint();
    }

    /// Steps 4 and 5. The original must not have been used since the copy was completed.
    ///
    /// @throws UncheckedIOException on a disk error. Neither directory may then be used before the
    ///   next start, because it is unknown which rename is durable.
    public void replace(LogDirectory source, PartitionLog original) {
        Invariant.check(
                offsets != null && offsets.end() == original.logEndOffset(),
                "the copy of a log with end offset %s is incomplete",
                original.logEndOffset());
        source.deleteMoved(original);
        rename();
    }

    /// Step 5, for a complete copy whose original an earlier process has deleted.
    public void promote() {
        checkpoint();
        rename();
    }

    private void rename() {
        target.partitionDirectories.moveHere(path, name.partition());
        disk.syncDirectory(target.root());
        disk.delete(target.pathOf(name.partition()).resolve(FILE));
    }

    /// Opens the log after [#replace], with the state that the original had in memory.
    public PartitionLog open(PartitionLog original) {
        var log = target.openMoved(name.partition(), name.topicId(), original.config());
        log.onStartStored(log.logStartOffset());
        if (log.logEndOffset() == original.logEndOffset()) {
            new LogFiles(log).inherit(original);
        }
        return log;
    }

    /// Durably deletes a copy whose original is still in use, or is no longer needed.
    public void discard() {
        if (isComplete() && !isNameInUse()) {
            target.partitionDirectories.forget(name.partition());
        }
        var renamed = pathIn(target, name, PartitionDirectoryName.DELETED);
        disk.rename(path, renamed);
        disk.syncDirectory(target.root());
        target.context.fileDeleter().add(renamed, 0);
    }

    /// Keeps the records of a copy that cannot be used as a [StrayLog].
    public void setAside(String reason) {
        setAside(target, path, reason);
    }

    private static void setAside(LogDirectory target, Path path, String reason) {
        var disk = target.context.disk();
        if (disk.list(path).stream().noneMatch(file -> file.endsWith(SegmentNames.LOG))) {
            AsyncFileDeleter.removeTree(disk, path);
            return;
        }
        var former = path.getFileName().toString();
        var stray =
                path.resolveSibling(
                        former.substring(
                                        0, former.length() - PartitionDirectoryName.FUTURE.length())
                                + PartitionDirectoryName.STRAY);
        disk.rename(path, stray);
        target.partitionDirectories.onStrayFound(stray);
        LOGGER.atError()
                .addKeyValue("directory", stray)
                .addKeyValue("reason", reason)
                .log("copy of a moved partition set aside, not deleted; see moldau strays list");
    }
}
