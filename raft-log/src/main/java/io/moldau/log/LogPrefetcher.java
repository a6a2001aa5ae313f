package io.moldau.log;

import io.moldau.env.Clock;
import io.moldau.log.segment.SegmentPrefetch;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Determines whether a read of one log may have to wait for the disk, and creates the tasks that
/// load its data beforehand. Confined to the partition's shard thread.
///
/// Records count as cached if they were appended or prefetched recently. A wrong guess costs time
/// only: an unnecessary task, or a read that waits.
public final class LogPrefetcher {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogPrefetcher.class);

    /// How long records are assumed to stay in the page cache.
    private static final long CACHED_MS = 30_000;

    /// Appends are tracked as two consecutive ranges, each of at most this age and size.
    private static final long APPENDED_RANGE_MS = 10_000;

    private static final long APPENDED_RANGE_BYTES = 32L << 20;
    private static final int PREFETCHED_RANGES_MAX = 8;
    private static final int LOAD_BYTES_MAX = 64 << 20;

    private record Range(long fromOffset, long toOffset, long sinceMs) {
        boolean covers(long offset, long nowMs) {
            return offset >= fromOffset && offset < toOffset && nowMs - sinceMs < CACHED_MS;
        }
    }

    private static final Range NONE = new Range(0, 0, 0);

    private final LogSegments segments;
    private final LogBounds bounds;
    private final Clock clock;
    private final ArrayDeque<Range> prefetched = new ArrayDeque<>(0);
    private Range appendedEarlier = NONE;
    private Range appendedLast = NONE;
    private long appendedLastBytes = APPENDED_RANGE_BYTES;

    LogPrefetcher(LogSegments segments, LogBounds bounds, Clock clock) {
        this.segments = segments;
        this.bounds = bounds;
        this.clock = clock;
    }

    /// Called before `bytes` are appended at the log end offset.
    void onAppend(int bytes) {
        long nowMs = clock.monotonicMs();
        long offset = bounds.endOffset();
        if (appendedLastBytes >= APPENDED_RANGE_BYTES
                || nowMs - appendedLast.sinceMs() >= APPENDED_RANGE_MS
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
        var segment =
                new SegmentPrefetch(
                        segments.get(index), segments.endOffset(index, bounds.endOffset()));
        int bytes = Math.max(0, readBytes);
        long loadBytes = Math.max(bytes, Math.min((long) bytes * reads, LOAD_BYTES_MAX));
        return new Task(segment, offset, bytes, loadBytes);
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
        long nowMs = clock.monotonicMs();
        if (appendedLast.covers(offset, nowMs) || appendedEarlier.covers(offset, nowMs)) {
            return true;
        }
        for (var range : prefetched) {
            if (range.covers(offset, nowMs)) {
                return true;
            }
        }
        return false;
    }

    /// Loads the data of a read. [#load()] runs on any thread, then [#complete()] on the shard.
    public final class Task {
        private final SegmentPrefetch segment;
        private final long offset;
        private final int readBytes;
        private final long loadBytes;
        private long toOffset;

        private Task(SegmentPrefetch segment, long offset, int readBytes, long loadBytes) {
            this.segment = segment;
            this.offset = offset;
            this.readBytes = readBytes;
            this.loadBytes = loadBytes;
        }

        /// Blocks on the disk. Throws nothing: the read that follows reports any failure.
        @SuppressWarnings("CatchingUnchecked")
        public void load() {
            try {
                toOffset = segment.load(offset, readBytes, loadBytes);
            } catch (RuntimeException e) {
                LOGGER.atDebug().setCause(e).log("failed to prefetch records");
            }
        }

        /// Records the loaded range. It includes the requested offset even if loading failed.
        public void complete() {
            if (prefetched.size() == PREFETCHED_RANGES_MAX) {
                prefetched.removeLast();
            }
            prefetched.addFirst(
                    new Range(offset, Math.max(toOffset, offset + 1), clock.monotonicMs()));
        }
    }
}
