package io.moldau.log;

import io.moldau.log.segment.FileHold;
import io.moldau.log.segment.HeaderCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongToIntFunction;

/// The batches that a log had at one moment. Any thread may read them, even after retention or
/// compaction has removed them from the log. The receiver must release them.
///
/// @param startOffset an offset in or before the first batch
/// @param gapless true if compaction has not removed any offsets
/// @param epochs maps an offset to its leader epoch, or to -1 if that is unknown
/// @param expiredUpTo see [LogCleaning#expiredUpTo()]
public record LogCut(
        long startOffset,
        long endOffset,
        List<Part> parts,
        boolean gapless,
        LongToIntFunction epochs,
        long expiredUpTo) {
    /// The batches of one segment, which end at most at `endOffset`.
    public record Part(
            FileHold file, long endOffset, int position, int sizeBytes, HeaderCheck headers) {}

    /// Returns the batches from `offset` up to the log end offset. Must run on the partition's
    /// shard thread.
    public static LogCut of(PartitionLog log, long offset) {
        long end = log.logEndOffset();
        long start = Math.clamp(offset, log.logStartOffset(), end);
        var segments = log.segments;
        int first = Math.max(0, segments.floor(start));
        int count = start == end ? 0 : segments.count();
        int position =
                first < count && start > segments.get(first).baseOffset()
                        ? segments.get(first).search().startOf(start)
                        : 0;
        var epochs = log.epochs.rebuildIfCorrupt(segments).snapshot();
        for (int i = first; i < count; i++) {
            if (segments.get(i).sizeBytes() == (i == first ? position : 0)) { // It has no part.
                log.scrubber().checkHeaders(i, segments.get(i).sizeBytes(), 0);
            }
        }
        var parts = new ArrayList<Part>();
        for (int i = first; i < count; i++, position = 0) {
            var segment = segments.get(i);
            if (position < segment.sizeBytes()) {
                parts.add(
                        new Part(
                                segment.file().hold(),
                                segments.endOffset(i, end),
                                position,
                                segment.sizeBytes() - position,
                                segments.headerCheck(i, end)));
            }
        }
        return new LogCut(
                start,
                end,
                List.copyOf(parts),
                !log.cleaning().mayHaveGaps(),
                epochs,
                log.cleaning().expiredUpTo());
    }

    public long sizeBytes() {
        return parts.stream().mapToLong(Part::sizeBytes).sum();
    }

    /// May block on the disk.
    public void release() {
        parts.forEach(part -> part.file().release());
    }
}
