package io.moldau.log;

import io.moldau.log.journal.Journal;
import io.moldau.log.journal.JournalEntry;
import io.moldau.log.journal.JournaledSegment;
import io.moldau.log.segment.PooledFile;
import io.moldau.log.segment.Segment;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether the appends to one log can be synced through the [Journal], and tracks how far
/// they are. Confined to the partition's shard thread, unless a method states otherwise.
///
/// The journal restores only the bytes of a segment. So a log first needs a flush in place after it
/// was opened, rolled or truncated, or has removed a leader epoch. That flush makes its other files
/// durable, and registers the active segment. Recovery rebuilds everything else from the records.
@NullMarked
public final class LogJournaling {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogJournaling.class);

    /// How much larger an entry may be if the alternative is to wait for a long flush.
    private static final int BUSY_FACTOR = 32;

    private final Journal journal;
    private final LogSegments segments;
    private final LogBounds bounds;
    private final EpochCache epochs;
    private final Consumer<UncheckedIOException> onSyncFailure;
    private @Nullable JournaledSegment current;
    private int syncedEpochRemovals;
    private volatile long endOffset;

    LogJournaling(
            Journal journal,
            LoadedLog loaded,
            LogBounds bounds,
            Consumer<UncheckedIOException> onSyncFailure) {
        this.journal = journal;
        this.segments = loaded.segments();
        this.epochs = loaded.epochs();
        this.bounds = bounds;
        this.onSyncFailure = onSyncFailure;
    }

    public Journal journal() {
        return journal;
    }

    /// Returns the offset below which the journal has made the records durable. Thread-safe.
    long endOffset() {
        return endOffset;
    }

    private @Nullable JournaledSegment usable() {
        var segment = current;
        return segment != null
                        && isActive(segment)
                        && segment.acceptsEntries()
                        && epochs.removals() == syncedEpochRemovals
                ? segment
                : null;
    }

    private boolean isActive(JournaledSegment segment) {
        return segment.file().equals(segments.last().file());
    }

    /// Returns true if the log needs no flush in place before its next entry.
    public boolean isUsable() {
        return usable() != null;
    }

    /// Returns true if the journal has, or is about to write, all records that are not flushed.
    public boolean hasSubmittedAll() {
        var segment = usable();
        return segment != null && segment.submittedEnd() == segments.last().sizeBytes();
    }

    /// Returns the entry for the appends since the previous one, which the caller must submit.
    /// Returns null if there are none, or if they must be flushed in place.
    ///
    /// @param isFlushing whether such a flush would first have to wait for one in the background
    public @Nullable JournalEntry nextEntry(boolean isFlushing) {
        var segment = usable();
        if (segment == null) {
            return null;
        }
        int endPosition = segments.last().sizeBytes();
        int bytes = endPosition - segment.submittedEnd();
        long bytesMax = (long) journal.limits().entryBytesMax() * (isFlushing ? BUSY_FACTOR : 1);
        return bytes > 0 && bytes <= bytesMax && journal.hasRoom()
                ? segment.nextEntry(endPosition, bounds.endOffset())
                : null;
    }

    /// Takes the result of an entry that the journal has completed.
    public void complete(JournalEntry entry) {
        if (!entry.hasFailed() && entry.segment().equals(current)) {
            endOffset = Math.max(endOffset, entry.endOffset());
        }
    }

    /// Must be called before the log is truncated to `offset`. Blocks.
    void beforeTruncation(long offset) {
        cancel();
        endOffset = Math.min(endOffset, offset);
    }

    /// Must be called before segments are replaced. Blocks if one of them has a marker.
    void beforeReplacement(List<Segment> replaced) {
        var segment = current;
        if (segment != null
                && replaced.stream().map(Segment::file).anyMatch(segment.file()::equals)) {
            cancel();
        }
    }

    private void cancel() {
        if (current != null) {
            current.cancel();
            current = null;
        }
    }

    /// Must be called before the log releases its files.
    void release() {
        if (current != null) {
            journal.released().add(current);
            current = null;
        }
    }

    /// @param registers whether the log wants to use the journal after this flush
    Flush beginFlush(boolean registers) {
        var next = current;
        if (next == null || !isActive(next) || next.isCancelling()) {
            next =
                    registers && !segments.isEmpty()
                            ? journal.register(segments.last().file(), onSyncFailure)
                            : null;
        }
        int endPosition = segments.isEmpty() ? 0 : segments.last().sizeBytes();
        return new Flush(current, next, endPosition, epochs.removals());
    }

    /// The log must not have been truncated since the flush began.
    void completeFlush(Flush flush) {
        syncedEpochRemovals = flush.epochRemovals;
        current = flush.next;
        if (current != null) {
            current.onFlushed(flush.endPosition);
        }
    }

    /// The journal's part of a flush in place. Any one thread may perform it.
    static final class Flush {
        private final @Nullable JournaledSegment previous;
        private @Nullable JournaledSegment next;
        private final int endPosition;
        private final int epochRemovals;

        private Flush(
                @Nullable JournaledSegment previous,
                @Nullable JournaledSegment next,
                int endPosition,
                int epochRemovals) {
            this.previous = previous;
            this.next = next;
            this.endPosition = endPosition;
            this.epochRemovals = epochRemovals;
        }

        void force(PooledFile file, boolean isGradual) {
            if (previous != null && previous.file().equals(file)) {
                previous.sync(isGradual);
            } else {
                file.force(isGradual);
            }
        }

        /// Moves the marker to the active segment, after the files were synced. Returns true if the
        /// directory must be synced for it.
        boolean moveMarker() {
            if (previous != null && previous.equals(next)) {
                return false;
            }
            if (previous != null) {
                previous.cancel();
            }
            try {
                if (next != null) {
                    next.createMarker();
                }
            } catch (UncheckedIOException e) { // As on a full disk. The next flush tries again.
                LOGGER.atDebug().setCause(e).log("failed to register a segment with the journal");
                next = null;
            }
            return next != null;
        }
    }
}
