package io.moldau.log;

import io.moldau.log.batch.BatchContinuityCheck;
import io.moldau.log.segment.Segment;
import io.moldau.log.segment.SegmentPrefetch;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Determines whether a read of one log may have to wait for the disk, and creates the tasks that
/// load its data beforehand. Confined to the partition's shard thread.
///
/// Records count as cached if they were appended or prefetched recently. A wrong guess costs time:
/// an unnecessary task, or a read that waits. Both also validate the batch headers, so a read need
/// not repeat that while the records count as cached.
public final class LogPrefetcher {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogPrefetcher.class);

    /// How long records are assumed to stay in the page cache.
    private static final long CACHED_MS = 30_000;

    /// How many other bytes are assumed not to displace them. The launcher leaves the page cache at
    /// least three times the heap.
    private static final long CACHED_BYTES = Runtime.getRuntime().maxMemory() / 2;

    /// A range expires with its oldest records, so it is extended only for this time.
    private static final long RANGE_MS = 10_000;

    /// Appends are tracked as two consecutive ranges, each of at most this size.
    private static final long APPENDED_RANGE_BYTES = 32L << 20;

    private static final int PREFETCHED_RANGES_MAX = 8;
    private static final int LOAD_BYTES_MAX = 64 << 20;

    private record Range(long fromOffset, long toOffset, long sinceMs) {
        boolean covers(long offset, long nowMs) {
            return offset >= fromOffset && offset < toOffset && nowMs - sinceMs < CACHED_MS;
        }
    }

    /// Consecutive loads from one segment.
    ///
    /// @param range counts from the start of the first load, because nothing was validated before
    /// @param lastLoad is never displaced, so that its reader does not load it again and again
    /// @param truncations those of the segment when the first load began
    /// @param start the position of the first batch
    /// @param validEnd the position up to which the headers are valid
    /// @param cacheInput [LogContext#pageCacheInput()] after the first load
    private record Prefetched(
            Range range,
            Range lastLoad,
            Segment segment,
            int truncations,
            long start,
            long validEnd,
            long cacheInput) {
        boolean isOf(Segment other) {
            return segment.equals(other) && truncations == other.truncations();
        }

        boolean isContinuedBy(Prefetched next) {
            return validEnd > start
                    && isOf(next.segment)
                    && truncations == next.truncations
                    && next.start >= start
                    && next.start <= validEnd
                    && next.range.sinceMs - range.sinceMs < RANGE_MS
                    && next.cacheInput - cacheInput < CACHED_BYTES / 2;
        }

        Prefetched extendedBy(Prefetched next) {
            var joined =
                    new Range(
                            Math.min(range.fromOffset, next.range.fromOffset),
                            Math.max(range.toOffset, next.range.toOffset),
                            range.sinceMs);
            return new Prefetched(
                    joined,
                    next.lastLoad,
                    segment,
                    truncations,
                    start,
                    Math.max(validEnd, next.validEnd),
                    cacheInput);
        }
    }

    private static final Range NONE = new Range(0, 0, 0);

    private final LogSegments segments;
    private final EpochCache epochs;
    private final LogBounds bounds;
    private final LogCleaning cleaning;
    private final LogContext context;
    private final ArrayDeque<Prefetched> prefetched = new ArrayDeque<>(0);
    private Range appendedEarlier = NONE;
    private Range appendedLast = NONE;
    private long appendedLastBytes = APPENDED_RANGE_BYTES;
    private int generation;

    /// The first offset of the running [#taskAhead], if there is one.
    private long aheadOffset = Long.MAX_VALUE;

    LogPrefetcher(LogContext context, LoadedLog loaded, LogBounds bounds, LogCleaning cleaning) {
        this.context = context;
        this.segments = loaded.segments();
        this.epochs = loaded.epochs();
        this.bounds = bounds;
        this.cleaning = cleaning;
    }

    /// Called before `bytes` are appended at the log end offset.
    void onAppend(int bytes) {
        long nowMs = context.clock().monotonicMs();
        long offset = bounds.endOffset();
        if (appendedLastBytes >= APPENDED_RANGE_BYTES
                || nowMs - appendedLast.sinceMs() >= RANGE_MS
                || offset < appendedLast.fromOffset()) {
            appendedEarlier = appendedLast;
            appendedLast = new Range(offset, Long.MAX_VALUE, nowMs);
            appendedLastBytes = 0;
        }
        appendedLastBytes += bytes;
    }

    /// Returns the task to run before a read at `offset`, or null if none is needed.
    ///
    /// @param readBytes the size of the read
    /// @param reads how many consecutive reads of that size the task loads
    public @Nullable Task taskFor(long offset, int readBytes, int reads) {
        int index = uncachedSegmentOf(offset);
        if (index < 0) {
            return null;
        }
        int bytes = Math.max(0, readBytes);
        // A reader that has overtaken the load ahead of it must not repeat all of that.
        int count = offset >= aheadOffset ? 1 : reads;
        long loadBytes = Math.max(bytes, Math.min((long) bytes * count, LOAD_BYTES_MAX));
        return new Task(index, offset, bytes, loadBytes);
    }

    /// Returns the task that loads what follows the last load of a reader that has advanced to
    /// `offset` within it, or null. The disk then works while the reader sends.
    public @Nullable Task taskAhead(long offset, int readBytes, int reads) {
        if (aheadOffset != Long.MAX_VALUE || prefetched.isEmpty()) {
            return null;
        }
        for (var each : prefetched) {
            var last = each.lastLoad();
            if (offset > last.fromOffset() && last.covers(offset, context.clock().monotonicMs())) {
                var task = taskFor(last.toOffset(), readBytes, reads);
                if (task != null) {
                    task.isAhead = true;
                    aheadOffset = last.toOffset();
                }
                return task;
            }
        }
        return null;
    }

    /// Estimates the bytes that a read at `offset` takes from the disk; 0 if it needs no task.
    public int uncachedBytes(long offset, int readBytes) {
        int index = uncachedSegmentOf(offset);
        if (index < 0) {
            return 0;
        }
        var segment = segments.get(index);
        long endOffset = segments.endOffset(index, bounds.endOffset());
        double share = (double) (endOffset - offset) / (endOffset - segment.baseOffset());
        return Math.clamp((long) (share * segment.sizeBytes()), 1, Math.max(1, readBytes));
    }

    /// Returns the index of the segment with `offset`, or -1 if there is nothing to load.
    private int uncachedSegmentOf(long offset) {
        return offset < bounds.endOffset() && !isCached(offset) ? segments.floor(offset) : -1;
    }

    private boolean isCached(long offset) {
        long nowMs = context.clock().monotonicMs();
        if (isAppendedRecently(offset, nowMs)) {
            return true;
        }
        for (var each : prefetched) {
            if (each.lastLoad().covers(offset, nowMs)
                    || (each.range().covers(offset, nowMs) && !isDisplaced(each))) {
                return true;
            }
        }
        return false;
    }

    /// Returns true if the headers in `length` bytes of the segment were written or validated in
    /// the last [#CACHED_MS].
    ///
    /// @param offset an offset of the batch at `position`
    boolean isValidated(Segment segment, int position, int length, long offset) {
        long nowMs = context.clock().monotonicMs();
        if (isAppendedRecently(offset, nowMs)) {
            return true;
        }
        for (var each : prefetched) {
            if (each.range().covers(offset, nowMs)
                    && each.isOf(segment)
                    && position >= each.start()
                    && (long) position + length <= each.validEnd()) {
                return true;
            }
        }
        return false;
    }

    /// Makes reads load and validate all present records again, because some are corrupt.
    public void invalidate() {
        generation++;
        prefetched.clear();
        appendedEarlier = NONE;
        appendedLast = NONE;
        appendedLastBytes = APPENDED_RANGE_BYTES;
    }

    private boolean isAppendedRecently(long offset, long nowMs) {
        return appendedLast.covers(offset, nowMs) || appendedEarlier.covers(offset, nowMs);
    }

    private boolean isDisplaced(Prefetched range) {
        return context.pageCacheInput().get() - range.cacheInput() > CACHED_BYTES;
    }

    private void add(Prefetched loaded) {
        var added = loaded;
        for (var each = prefetched.iterator(); each.hasNext(); ) {
            var earlier = each.next();
            if (earlier.isContinuedBy(loaded)) {
                each.remove();
                added = earlier.extendedBy(loaded);
                break;
            }
        }
        if (prefetched.size() == PREFETCHED_RANGES_MAX) {
            prefetched.removeLast();
        }
        prefetched.addFirst(added);
    }

    /// Returns null if the leader epochs are unreadable, which the read then reports.
    private @Nullable BatchContinuityCheck continuityCheck(long offset, long endOffset) {
        try {
            return epochs.isCorrupt()
                    ? null
                    : new BatchContinuityCheck(
                            offset, endOffset, !cleaning.mayHaveGaps(), epochs.snapshot());
        } catch (UncheckedIOException _) {
            return null;
        }
    }

    /// Loads the data of a read. [#load()] runs on any thread, then [#complete()] on the shard.
    public final class Task {
        private final Segment segment;
        private final int truncations;
        private final int startGeneration = generation;
        private final long startMs = context.clock().monotonicMs();
        private final SegmentPrefetch prefetch;
        private final @Nullable BatchContinuityCheck continuity;
        private final long offset;
        private final int readBytes;
        private final long loadBytes;
        private boolean isAhead;
        private SegmentPrefetch.Loaded loaded = new SegmentPrefetch.Loaded(0, -1, -1, 0);

        private Task(int index, long offset, int readBytes, long loadBytes) {
            long endOffset = segments.endOffset(index, bounds.endOffset());
            this.segment = segments.get(index);
            this.truncations = segment.truncations();
            this.prefetch = new SegmentPrefetch(segment, endOffset);
            this.continuity = continuityCheck(offset, endOffset);
            this.offset = offset;
            this.readBytes = readBytes;
            this.loadBytes = loadBytes;
        }

        /// Blocks on the disk. Throws nothing: the read that follows reports any failure.
        @SuppressWarnings("CatchingUnchecked")
        public void load() {
            try {
                loaded = prefetch.load(offset, readBytes, loadBytes, continuity);
            } catch (RuntimeException e) {
                LOGGER.atDebug().setCause(e).log("failed to prefetch records");
            }
        }

        /// Records the loaded range. It includes the requested offset even if loading failed.
        public void complete() {
            if (isAhead) {
                aheadOffset = Long.MAX_VALUE;
            }
            long toOffset = Math.max(loaded.endOffset(), offset + 1);
            var range = new Range(offset, toOffset, startMs);
            var lastLoad = new Range(offset, toOffset, context.clock().monotonicMs());
            long cacheInput = context.pageCacheInput().addAndGet(loaded.bytes());
            long validEnd = generation == startGeneration ? loaded.validEnd() : loaded.start();
            add(
                    new Prefetched(
                            range,
                            lastLoad,
                            segment,
                            truncations,
                            loaded.start(),
                            validEnd,
                            cacheInput));
        }
    }
}
