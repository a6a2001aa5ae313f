package io.moldau.log.directory;

import io.moldau.env.AtomicFile;
import io.moldau.env.FailureCauses;
import io.moldau.log.LogContext;
import io.moldau.log.LogFiles;
import io.moldau.log.PartitionLog;
import io.moldau.log.layout.DroppedOffsets;
import io.moldau.log.layout.PartitionDirectoryName;
import io.moldau.log.layout.SavedRecords;
import io.moldau.log.layout.StrayRecords;
import io.moldau.log.layout.TruncatedRecords;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.SegmentNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [TruncatedRecords] and [SavedRecords] of one log directory. Thread-safe.
@NullMarked
public final class TruncatedCopies {
    private static final Logger LOGGER = LoggerFactory.getLogger(TruncatedCopies.class);

    /// A copy may take this fraction of the free space.
    private static final int FREE_SPACE_DIVISOR = 4;

    private static final int BUFFER_BYTES = 256 << 10;

    private final Path root;
    private final LogContext context;
    private final PartitionDirectories directories;
    private final Map<Path, TruncatedRecords> copies = new ConcurrentHashMap<>();

    TruncatedCopies(Path root, LogContext context, PartitionDirectories directories) {
        this.root = root;
        this.context = context;
        this.directories = directories;
    }

    void onStrayFound(Path stray) {
        TruncatedRecords.read(context.disk(), stray).ifPresent(copy -> copies.put(stray, copy));
    }

    /// Returns a writer of records that stay until an operator removes them.
    public SavedRecordsWriter newSavedRecords(TopicPartition partition) {
        return new SavedRecordsWriter(context, directories, partition);
    }

    /// Lists the directory.
    public List<SavedRecords> saved(String topic) {
        return SavedRecords.in(context.disk(), root, topic);
    }

    /// Lists the directory.
    public List<SavedRecords> saved(Uuid topicId, TopicPartition partition) {
        return SavedRecords.in(context.disk(), root, topicId, partition);
    }

    /// Durably removes offsets from saved records, and deletes their directory if no batch remains.
    ///
    /// @param ranges pairs of a first offset and an exclusive end
    public void drop(SavedRecords saved, List<Long> ranges) throws IOException {
        var dropped = DroppedOffsets.read(context.disk(), saved.path());
        for (int i = 0; i < ranges.size(); i += 2) {
            dropped.add(ranges.get(i), ranges.get(i + 1));
        }
        if (StrayRecords.hasBatchesBesides(saved.path(), dropped)) {
            dropped.write(context.disk(), saved.path());
        } else {
            discard(saved);
        }
    }

    public void discard(SavedRecords saved) {
        var deleted = directories.newPath(saved.partition(), PartitionDirectoryName.DELETED);
        context.disk().rename(saved.path(), deleted);
        context.disk().syncDirectory(root);
        context.fileDeleter().add(deleted, 0);
    }

    /// Does no I/O, and includes a copy that an operator has just removed.
    public List<TruncatedRecords> all() {
        return List.copyOf(copies.values());
    }

    /// Copies the records from `offset` on, before the log is truncated there. A failure is only
    /// logged, because the replica must follow its leader in any case. The caller must have the
    /// exclusive use of the log.
    ///
    /// @param areReplaced whether other records will get their offsets. A deletion of all earlier
    ///   records then includes them
    public void keep(PartitionLog log, long offset, boolean areReplaced) {
        var disk = context.disk();
        var path = directories.newPath(log.partition(), PartitionDirectoryName.STRAY);
        var copy =
                new TruncatedRecords(
                        path,
                        log.topicId(),
                        log.partition().partition(),
                        Math.max(offset, log.logStartOffset()),
                        log.logEndOffset(),
                        areReplaced
                                ? Math.max(offset, log.logStartOffset() + 1)
                                : log.logEndOffset(),
                        context.clock().wallMs(),
                        lastEpochOf(log),
                        false);
        var event =
                LOGGER.atWarn()
                        .addKeyValue("partition", log.partition())
                        .addKeyValue("offset", copy.firstOffset())
                        .addKeyValue("logEndOffset", copy.endOffset());
        try {
            disk.createDirectories(path);
            copy.write(disk);
            copySegments(new LogFiles(log), copy);
            disk.syncDirectory(path);
            disk.syncDirectory(root);
            event.addKeyValue("directory", path)
                    .log(
                            "truncating records that may exist nowhere else; kept them for moldau strays export");
        } catch (UncheckedIOException e) {
            event.addKeyValue("reason", FailureCauses.describe(e))
                    .log("truncating records that may exist nowhere else; failed to keep them");
            context.fileDeleter().add(path, 0);
            return;
        }
        directories.onStrayFound(path);
        copies.put(path, copy);
    }

    /// Makes the records of a log that was set aside available like those of a copy. A failure is
    /// only logged, because the stray has them in any case.
    public void onSetAside(PartitionLog log, Path stray) {
        var whole =
                new TruncatedRecords(
                        stray,
                        log.topicId(),
                        log.partition().partition(),
                        log.logStartOffset(),
                        log.logEndOffset(),
                        log.logStartOffset() + 1,
                        context.clock().wallMs(),
                        lastEpochOf(log),
                        true);
        try {
            add(whole);
        } catch (UncheckedIOException e) {
            logNotExportable(stray, e);
        }
    }

    /// Like [#onSetAside(PartitionLog, Path)], for a log that was not open.
    ///
    /// @param lostFrom the first offset whose record the partition may lack
    /// @param lastEpoch the leader epoch of the last record, or -1
    public void onSetAside(LogName log, Path stray, long lostFrom, int lastEpoch) {
        try {
            var offsets = StrayRecords.offsetsOf(stray);
            long first = Math.max(offsets.start(), lostFrom);
            if (first < offsets.end()) {
                add(
                        new TruncatedRecords(
                                stray,
                                log.topicId(),
                                log.partition().partition(),
                                first,
                                offsets.end(),
                                first + 1,
                                context.clock().wallMs(),
                                lastEpoch,
                                true));
            }
        } catch (UncheckedIOException | KafkaException e) {
            logNotExportable(stray, e);
        }
    }

    private void add(TruncatedRecords whole) {
        whole.write(context.disk());
        copies.put(whole.path(), whole);
    }

    private static void logNotExportable(Path stray, RuntimeException cause) {
        LOGGER.atWarn()
                .addKeyValue("directory", stray)
                .addKeyValue("reason", FailureCauses.describe(cause))
                .log("moldau strays export will not find this stray; see moldau strays list");
    }

    private static int lastEpochOf(PartitionLog log) {
        return log.epochOf(log.logEndOffset() - 1).orElse(-1);
    }

    /// The truncation changes the first segment, and deletes the later ones, so a link keeps those.
    private void copySegments(LogFiles files, TruncatedRecords copy) {
        long offset = copy.firstOffset();
        for (int i = 0; i < files.segmentCount(); i++) {
            var segment = files.segment(i);
            var target =
                    copy.path()
                            .resolve(
                                    SegmentNames.of(
                                            Math.max(offset, segment.baseOffset()),
                                            SegmentNames.LOG));
            if (segment.baseOffset() > offset) {
                if (!context.disk().tryLink(target, segment.file().path())) {
                    copyFrom(segment, 0, target);
                }
            } else if (files.endOffsetOf(i) > offset) {
                copyFrom(segment, segment.positionOf(offset), target);
            }
        }
    }

    private void copyFrom(Segment segment, int position, Path target) {
        var disk = context.disk();
        int end = segment.sizeBytes();
        if (end - position > disk.usableBytes(root) / FREE_SPACE_DIVISOR) {
            throw new UncheckedIOException(new IOException("the disk has too little free space"));
        }
        AtomicFile.replace(
                disk,
                target,
                out -> {
                    for (long at = position; at < end; at += BUFFER_BYTES) {
                        var slice = segment.slice((int) at, (int) Math.min(BUFFER_BYTES, end - at));
                        try {
                            var bytes = ByteBuffer.allocate(slice.length());
                            slice.readFully(bytes);
                            AtomicFile.writeFully(out, bytes.flip(), at - position);
                        } finally {
                            slice.release();
                        }
                    }
                },
                true);
    }

    /// Deletes the copies that are obsolete, and forgets those that an operator has removed.
    public void removeIf(Predicate<TruncatedRecords> isObsolete) {
        for (var copy : all()) {
            if (!context.disk().exists(copy.path())) {
                copies.remove(copy.path());
            } else if (isObsolete.test(copy)) {
                remove(copy);
                copies.remove(copy.path());
            }
        }
    }

    private void remove(TruncatedRecords copy) {
        if (copy.isWholeLog()) {
            copy.unmark(context.disk());
            return;
        }
        var deleted =
                directories.newPath(
                        new TopicPartition(copy.topicId().toString(), copy.partition()),
                        PartitionDirectoryName.DELETED);
        context.disk().rename(copy.path(), deleted);
        context.fileDeleter().add(deleted, 0);
        LOGGER.atInfo()
                .addKeyValue("directory", copy.path())
                .addKeyValue("offset", copy.firstOffset())
                .addKeyValue("endOffset", copy.endOffset())
                .log(
                        "deleted kept records: they have expired, or their topic, their replica or all earlier records were deleted");
    }
}
