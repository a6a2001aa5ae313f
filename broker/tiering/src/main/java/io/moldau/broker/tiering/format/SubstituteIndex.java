package io.moldau.broker.tiering.format;

import io.moldau.broker.objectstore.StoredObject;
import io.moldau.proto.tiering.EpochStart;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.SegmentIndex;
import io.moldau.proto.tiering.SegmentRange;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds the earlier segments and the leader epochs that a missing or corrupt index had, by listing
/// the log's objects. Blocks.
///
/// Of the objects before the lost one, the last upload of the latest leader epoch has an index of
/// all earlier ones. A [gap][SegmentHistory#isGap] stands for any offsets in between.
final class SubstituteIndex {
    private final SegmentReader reader;
    private final TieredLog log;
    private final SegmentRange range;
    private final long startOffset;
    private final SegmentIndex.Builder index = SegmentIndex.newBuilder();

    /// The earliest segment that was found so far.
    private RemoteSegment next;

    private SubstituteIndex(SegmentReader reader, TieredLog log, SegmentRange range) {
        this.reader = reader;
        this.log = log;
        this.range = range;
        this.startOffset = Math.max(range.getStartOffset(), log.getStartOffset());
        this.next = range.getLast();
    }

    /// Returns an index without chunks for the last segment of `range`. It lists at least the other
    /// segments of the range.
    static SegmentIndex of(SegmentReader reader, TieredLog log, SegmentRange range)
            throws IOException {
        var substitute = new SubstituteIndex(reader, log, range);
        if (!substitute.addListedSegments()) {
            substitute.addGapFrom(substitute.startOffset);
        }
        substitute.addKnownEpochs();
        return substitute.index.build();
    }

    /// Returns true if an index was found that lists the rest of the range.
    private boolean addListedSegments() throws IOException {
        var candidates = candidates();
        var epochs = candidates.isEmpty() ? null : intactIndex(log.getNewest());
        for (var candidate : candidates.entrySet()) {
            var segment =
                    candidate.getKey().endOffset() <= next.getStartOffset()
                            ? reader.describeIfIntact(candidate.getValue())
                            : null;
            // An abandoned upload can have records that an unclean election has replaced.
            if (segment == null
                    || (epochs != null
                            && SegmentHistory.epochAt(epochs, segment.getEndOffset() - 1)
                                    > segment.getLastEpoch())) {
                continue;
            }
            addGapFrom(segment.getEndOffset());
            add(segment);
            var found = reader.index(log, segment);
            if (index.getEpochsCount() == 0) {
                index.addAllEpochs(found.getEpochsList());
            }
            if (reader.hasPredecessors(
                    log,
                    segment,
                    key -> candidates.containsKey(key) || key.endOffset() <= startOffset)) {
                found.getEarlierList().reversed().forEach(earlier -> index.addEarlier(0, earlier));
                return true;
            }
        }
        return false;
    }

    /// Returns the objects within the range that end before the lost one, the preferred one first.
    private Map<SegmentKey, StoredObject> candidates() throws IOException {
        long end = next.getStartOffset();
        var objects = new TreeMap<SegmentKey, StoredObject>(SegmentKey.BY_EPOCH.reversed());
        long firstStart = startOffset > log.getStartOffset() ? startOffset : 0;
        if (end > startOffset) {
            reader.list(
                    log,
                    (key, object) -> {
                        if (key.startOffset() >= firstStart
                                && key.endOffset() > startOffset
                                && key.endOffset() <= end) {
                            objects.put(key, object);
                        }
                        return key.startOffset() >= end;
                    });
        }
        return objects;
    }

    private @Nullable SegmentIndex intactIndex(RemoteSegment segment) throws IOException {
        return segment.equals(range.getLast()) ? null : reader.indexIfIntact(log, segment);
    }

    /// Adds the offsets before [#next] that have no intact object.
    private void addGapFrom(long offset) {
        // The metadata describes the oldest segment, whose timestamp retention needs.
        var oldest = log.getOldest();
        boolean hasOldest =
                !SegmentHistory.isGap(oldest)
                        && offset <= log.getStartOffset()
                        && oldest.getEndOffset() <= next.getStartOffset();
        long from = hasOldest ? oldest.getEndOffset() : offset;
        if (from < next.getStartOffset()) {
            add(SegmentHistory.gapBefore(next, from, range.getMaxTimestampMs()));
        }
        if (hasOldest) {
            add(oldest);
        }
    }

    private void add(RemoteSegment segment) {
        index.addEarlier(0, SegmentHistory.rangeOf(segment));
        next = segment;
    }

    /// Where the last epoch began is unknown. A later offset is harmless, whereas an earlier one
    /// would tell consumers that the log was truncated.
    private void addKnownEpochs() {
        var lost = range.getLast();
        if (index.getEpochsCount() == 0 && log.getStartEpoch() >= 0) {
            addEpoch(log.getStartEpoch(), log.getStartOffset());
        }
        List<EpochStart> epochs = index.getEpochsList();
        if (lost.getLastEpoch() > (epochs.isEmpty() ? -1 : epochs.getLast().getEpoch())) {
            addEpoch(lost.getLastEpoch(), lost.getEndOffset() - 1);
        }
    }

    private void addEpoch(int epoch, long offset) {
        index.addEpochs(EpochStart.newBuilder().setEpoch(epoch).setStartOffset(offset));
    }
}
