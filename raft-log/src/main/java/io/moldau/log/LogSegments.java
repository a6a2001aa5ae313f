package io.moldau.log;

import static io.moldau.env.Invariant.check;

import io.moldau.log.segment.HeaderCheck;
import io.moldau.log.segment.LogCorruption;
import io.moldau.log.segment.Segment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The segments of one log, ordered by base offset. The last one is the active segment.
final class LogSegments {
    private final LogContext context;
    private final Path directory;
    private final ArrayList<Segment> segments;
    private final DeferredFileOps deferredOps;

    /// @param existing sorted by base offset
    LogSegments(
            LogContext context,
            Path directory,
            List<Segment> existing,
            DeferredFileOps deferredOps) {
        this.context = context;
        this.directory = directory;
        this.segments = new ArrayList<>(existing);
        this.deferredOps = deferredOps;
    }

    /// Returns the pending operations on the segment files.
    DeferredFileOps deferredOps() {
        return deferredOps;
    }

    /// Returns a list of `others`, for reading.
    LogSegments viewOf(List<Segment> others) {
        return new LogSegments(context, directory, others, deferredOps);
    }

    boolean isEmpty() {
        return segments.isEmpty();
    }

    int count() {
        return segments.size();
    }

    Segment get(int index) {
        return segments.get(index);
    }

    Segment first() {
        return segments.getFirst();
    }

    Segment last() {
        return segments.getLast();
    }

    List<Segment> all() {
        return segments;
    }

    /// Returns the index of the segment that contains `offset`, or -1 if it is before the first
    /// segment.
    int floor(long offset) {
        int low = 0;
        int high = segments.size() - 1;
        if (high >= 0 && segments.get(high).baseOffset() <= offset) {
            return high; // Most reads are near the end.
        }
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (segments.get(middle).baseOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /// Returns the exclusive end offset of the segment at `index`.
    long endOffset(int index, long logEndOffset) {
        return index + 1 < segments.size() ? segments.get(index + 1).baseOffset() : logEndOffset;
    }

    HeaderCheck headerCheck(int index, long logEndOffset) {
        return segments.get(index).headerCheck(endOffset(index, logEndOffset));
    }

    long sizeBytes() {
        long bytes = 0;
        for (var segment : segments) {
            bytes += segment.sizeBytes();
        }
        return bytes;
    }

    Segment add(long baseOffset, long nowMs) {
        check(
                segments.isEmpty() || baseOffset > last().baseOffset(),
                "active segment has base offset %s, cannot add a segment at %s",
                segments.isEmpty() ? -1 : last().baseOffset(),
                baseOffset);
        var segment = Segment.create(context.disk(), context.files(), directory, baseOffset, nowMs);
        segments.add(segment);
        return segment;
    }

    /// Removes the `count` oldest segments. Their files are deleted after `delayMs`. If a crash
    /// restores them, the next retention check deletes them again.
    void dropFirst(int count, long delayMs) {
        check(count < segments.size(), "cannot delete all %s segments", count);
        var oldest = segments.subList(0, count);
        var dropped = List.copyOf(oldest);
        oldest.clear();
        deferredOps.add(() -> scheduleDeletion(dropped, delayMs));
    }

    /// Removes the segment at `index` and all later ones.
    void dropFrom(int index) {
        var dropped = segments.subList(index, segments.size());
        scheduleDeletion(dropped, 0);
        dropped.clear();
    }

    /// Replaces `count` segments with `segment` and returns the replaced segments.
    List<Segment> replace(int first, int count, Segment segment) {
        check(
                segment.baseOffset() == segments.get(first).baseOffset(),
                "segment with base offset %s cannot replace one with base offset %s",
                segment.baseOffset(),
                segments.get(first).baseOffset());
        check(first + count < segments.size(), "cannot replace the active segment");
        var others = segments.subList(first, first + count);
        var replaced = List.copyOf(others);
        others.clear();
        segments.add(first, segment);
        return replaced;
    }

    /// Describes the loss of the records that followed the last segment, from `endOffset`.
    LogCorruption missingTail(long endOffset, String reason) {
        var file = isEmpty() ? directory : last().file().path();
        return new LogCorruption(file, isEmpty() ? 0 : last().sizeBytes(), endOffset, -1, reason);
    }

    /// Renames the files of the segments and schedules their deletion after `delayMs`.
    void scheduleDeletion(List<Segment> toDelete, long delayMs) {
        for (var segment : toDelete) {
            segment.files()
                    .renameForDeletion()
                    .forEach(file -> context.fileDeleter().add(file, delayMs));
        }
        var aborted =
                toDelete.stream().filter(segment -> segment.files().mayHaveAborted()).toList();
        if (!aborted.isEmpty()) {
            // Rename the transaction indexes last, between directory syncs. A crash must neither
            // restore the records without their index, which would expose aborted records, nor
            // leave the index to a new segment with the same name.
            context.disk().syncDirectory(directory);
            aborted.forEach(segment ->
                    context.fileDeleter()
                            .add(segment.files().renameTransactionsForDeletion(), delayMs));
            context.disk().syncDirectory(directory);
        }
    }

    boolean hasBaseOffset(long offset) {
        return !isEmpty()
                && offset >= first().baseOffset()
                && get(floor(offset)).baseOffset() == offset;
    }
}
