package io.moldau.log;

import io.moldau.env.DiskErrorType;
import io.moldau.env.Invariant;
import io.moldau.log.layout.PartitionMetadata;
import io.moldau.log.segment.PooledFile;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.TimeIndexCoverage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tracks the recovery point of one log and the flush in progress. Confined to the partition's
/// shard thread, unless a method states otherwise.
public final class FlushState {
    /// The approximate maximum number of bytes per log that recovery reads after a process kill.
    public static final long UNFLUSHED_BYTES_MAX = 64L << 20;

    private static final long LARGE_FLUSH_BYTES = 4L << 20;

    private final LogContext context;
    private final Path directory;
    private final DeferredFileOps deferredOps;
    final LogJournaling journaling;
    private volatile long recoveryPoint;
    private volatile UncheckedIOException failure;
    private volatile boolean abandoned;
    private long lastFlushMs;
    private long unflushedBytes; // Excludes the bytes of the flush in progress.
    private long inFlightBytes;
    private long flushedSinceIndexCheckpoint;
    private int truncations;
    private boolean needsDirectorySync;
    private boolean closing;
    private volatile boolean topicIdSynced;
    private boolean inProgress;

    FlushState(LogContext context, LoadedLog loaded, LogBounds bounds) {
        this.deferredOps = loaded.segments().deferredOps();
        // The previous process may not have synced the directory.
        this.needsDirectorySync = !loaded.clean();
        this.context = context;
        this.directory = loaded.directory();
        this.recoveryPoint = Math.min(loaded.recoveryPoint(), loaded.logEndOffset());
        this.journaling = new LogJournaling(context.journal(), loaded, bounds, e -> failure = e);
        this.lastFlushMs = context.clock().monotonicMs();
    }

    /// Returns the offset below which all records are synced in their segments. Thread-safe.
    long recoveryPoint() {
        return recoveryPoint;
    }

    boolean isInProgress() {
        return inProgress;
    }

    /// Returns the cause of a failed flush, or null if none has failed. The operating system may
    /// have dropped the dirty pages, so a later flush cannot repair the failure. Thread-safe.
    @Nullable UncheckedIOException failure() {
        return failure;
    }

    /// Records that a file was created, so the next flush must also fsync the directory.
    void onFileCreated() {
        needsDirectorySync = true;
    }

    void onAppended(int bytes) {
        unflushedBytes += bytes;
    }

    /// See [PartitionLog#flushDue].
    boolean isDue(LogConfig config, LogSegments segments, long unflushedRecords) {
        if (unflushedRecords == 0 || inProgress) {
            return false;
        }
        return (config.writeCaching() && isDueBySettings(config, unflushedRecords))
                || exceedsUnflushedLimit()
                || (!segments.isEmpty() && segments.last().baseOffset() > recoveryPoint);
    }

    /// See [PartitionLog#hasOldRecoveryPoint].
    boolean isOld(LogConfig config, long unflushedRecords) {
        return unflushedRecords > 0
                && !config.writeCaching()
                && context.clock().monotonicMs() - lastFlushMs
                        >= context.journal().limits().ageMsMax();
    }

    private boolean isDueBySettings(LogConfig config, long unflushedRecords) {
        return unflushedRecords >= config.flushMessages()
                || (config.flushMs() != Long.MAX_VALUE
                        && context.clock().monotonicMs() - lastFlushMs >= config.flushMs());
    }

    /// Returns true if recovering the unflushed bytes after a process kill would take too long.
    private boolean exceedsUnflushedLimit() {
        return unflushedBytes >= UNFLUSHED_BYTES_MAX;
    }

    /// Must be called before the files change. Blocks.
    void onTruncation(long offset) {
        journaling.beforeTruncation(offset);
        truncations++;
        recoveryPoint = Math.min(recoveryPoint, offset);
    }

    /// Prepares the final flush. Returns true if a directory entry or an index is not yet durable.
    boolean onClose(LogSegments segments) {
        closing = true;
        needsDirectorySync |= inProgress; // The flush in progress will never be completed.
        if (needsDirectorySync || segments.isEmpty()) {
            return needsDirectorySync;
        }
        return hasUnsyncedIndexes(segments.last());
    }

    private static boolean hasUnsyncedIndexes(Segment segment) {
        return segment.files().indexes().stream().anyMatch(PooledFile::isUnsynced);
    }

    /// Returns the number of truncations so far.
    int truncations() {
        return truncations;
    }

    /// Makes the topic id durable if no flush has done so. Thread-safe.
    void syncTopicId() {
        if (topicIdSynced || recoveryPoint > 0) {
            return;
        }
        try {
            syncUnlessAbandoned(directory.resolve(PartitionMetadata.FILE));
            context.disk().syncDirectory(directory);
            context.syncRoot().run();
            topicIdSynced = true;
        } catch (UncheckedIOException e) {
            // The log may have been deleted or moved meanwhile.
            if (!abandoned && !(e.getCause() instanceof NoSuchFileException)) {
                throw e;
            }
        }
    }

    /// The path of an abandoned log may lead to the file of a later log, and the operating system
    /// may report that file's write error to only one fsync.
    private void syncUnlessAbandoned(Path file) {
        try (var channel = context.disk().open(file)) {
            if (!abandoned) {
                channel.force(true);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot flush " + file, e);
        }
    }

    /// Ignores flush failures from now on, because the log is being released or deleted.
    void abandon() {
        abandoned = true;
        journaling.release();
    }

    /// @param epochsFile the leader epoch checkpoint to fsync with the records; null if it is
    ///   already durable
    Ticket begin(
            LogConfig config, LogSegments segments, long endOffset, @Nullable Path epochsFile) {
        Invariant.check(
                recoveryPoint <= endOffset,
                "recovery point %s exceeds the log end offset %s",
                recoveryPoint,
                endOffset);
        var files = new ArrayList<PooledFile>(1);
        for (int i = segments.count() - 1; i >= 0; i--) {
            boolean sealed = closing || i + 1 < segments.count(); // Its indexes are final.
            boolean flushed = segments.endOffset(i, endOffset) <= recoveryPoint;
            boolean changed = segments.get(i).file().isUnsynced(); // Possibly by a truncation.
            if (flushed
                    && !changed
                    && i + 1 < segments.count()
                    && !hasUnsyncedIndexes(segments.get(i))) {
                break;
            }
            if (!flushed || changed) {
                files.addAll(segments.get(i).files().toFlush());
            }
            if (sealed) {
                segments.get(i).files().indexes().stream()
                        .filter(PooledFile::exists)
                        .forEach(files::add);
            }
        }
        inProgress = true;
        inFlightBytes = unflushedBytes;
        unflushedBytes = 0;
        var ticket =
                new Ticket(
                        this,
                        files,
                        endOffset,
                        truncations,
                        needsDirectorySync,
                        epochsFile,
                        inFlightBytes,
                        journaling.beginFlush(!config.writeCaching() && !closing));
        needsDirectorySync = false;
        return ticket;
    }

    /// Cancels a flush. The next flush takes over its work.
    void cancel(Ticket ticket) {
        inProgress = false;
        unflushedBytes += inFlightBytes;
        needsDirectorySync |= ticket.needsDirectorySync;
    }

    long complete(Ticket ticket, LogSegments segments, long logEndOffset) {
        inProgress = false;
        lastFlushMs = context.clock().monotonicMs();
        context.flushedBytes().addAndGet(inFlightBytes);
        context.pageCacheInput().addAndGet(inFlightBytes);
        if (ticket.truncations == truncations) {
            Invariant.check(
                    ticket.endOffset <= logEndOffset,
                    "flushed up to offset %s, beyond the log end offset %s",
                    ticket.endOffset,
                    logEndOffset);
            recoveryPoint = Math.max(recoveryPoint, ticket.endOffset);
            journaling.completeFlush(ticket.journal);
            context.offsetChanges().onChanged();
        }
        flushedSinceIndexCheckpoint += inFlightBytes;
        if (flushedSinceIndexCheckpoint >= TimeIndexCoverage.LAG_BYTES_MAX
                && !closing
                && !abandoned) {
            flushedSinceIndexCheckpoint = 0;
            IndexCheckpoints.store(context.disk(), directory, segments, recoveryPoint);
        }
        return recoveryPoint;
    }

    record Ticket(
            FlushState state,
            List<PooledFile> files,
            long endOffset,
            int truncations,
            boolean needsDirectorySync,
            @Nullable Path epochsFile,
            long bytes,
            LogJournaling.Flush journal)
            implements FlushTicket {
        /// Returns what remains of this flush after a sync of the file system. That does not report
        /// an earlier write error that another process has seen, so the records are still synced.
        Ticket afterFileSystemSync() {
            state.topicIdSynced = true;
            boolean hasRecords = endOffset > state.recoveryPoint;
            var records =
                    files.stream().filter(file -> hasRecords && !file.isRebuildable()).toList();
            return new Ticket(state, records, endOffset, truncations, false, null, bytes, journal);
        }

        @Override
        public void sync() {
            sync(false);
        }

        @Override
        public void syncInBackground() {
            sync(bytes >= LARGE_FLUSH_BYTES);
        }

        private void sync(boolean isGradual) {
            // Deleted segments are no longer flushed, so rename them first. Otherwise a crash could
            // restore them without their records, as a gap before the flushed segments.
            state.deferredOps.runPending();
            try {
                files.forEach(file -> syncFile(file, isGradual));
                if (!state.topicIdSynced) {
                    // Otherwise a crash could leave records without a topic id.
                    state.syncUnlessAbandoned(state.directory.resolve(PartitionMetadata.FILE));
                }
                if (epochsFile != null) {
                    state.syncUnlessAbandoned(epochsFile);
                }
                boolean hasNewMarker = !state.abandoned && journal.moveMarker();
                if (needsDirectorySync || epochsFile != null || hasNewMarker) {
                    state.context.disk().syncDirectory(state.directory);
                }
                state.context.syncRoot().run();
                state.topicIdSynced = true;
            } catch (UncheckedIOException e) {
                if (!state.abandoned) {
                    // If a file could not be opened, no fsync has failed yet.
                    if (DiskErrorType.of(e) != DiskErrorType.TOO_MANY_FILES) {
                        state.failure = e;
                        SyncFailure.mark(state.context.disk(), state.directory);
                    }
                    throw e;
                }
            }
        }

        private void syncFile(PooledFile file, boolean isGradual) {
            try {
                journal.force(file, isGradual);
            } catch (UncheckedIOException e) {
                // Meanwhile, retention may have deleted the segment, or a read that found
                // corruption its indexes.
                boolean isMissingIndex =
                        file.isRebuildable() && e.getCause() instanceof NoSuchFileException;
                if (!file.isDeleted() && !isMissingIndex) {
                    throw e;
                }
            }
        }
    }
}
