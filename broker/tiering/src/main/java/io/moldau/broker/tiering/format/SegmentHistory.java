package io.moldau.broker.tiering.format;

import io.moldau.proto.tiering.EpochStart;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.SegmentIndex;
import io.moldau.proto.tiering.SegmentRange;
import io.moldau.proto.tiering.TieredLog;
import java.util.ArrayList;
import java.util.List;

/// Computes what an index says about the segments before it.
///
/// The ranges follow the hexadecimal digits of the segment's number. Segment 0x213 lists two ranges
/// of 256 segments, one of 16, and three single segments; the index of a range's last segment lists
/// the rest of that range in the same way. An index therefore has at most 15 ranges for each digit,
/// any segment is found with one read for each digit, and no object is ever rewritten.
public final class SegmentHistory {
    private static final int FAN_OUT = 16;

    private SegmentHistory() {}

    static SegmentRange rangeOf(RemoteSegment segment) {
        return SegmentRange.newBuilder()
                .setFirstNumber(segment.getNumber())
                .setStartOffset(segment.getStartOffset())
                .setMaxTimestampMs(segment.getMaxTimestampMs())
                .setLast(segment)
                .build();
    }

    /// Returns one range for all segments of a log that has any.
    static SegmentRange rangeOf(TieredLog log) {
        return SegmentRange.newBuilder()
                .setStartOffset(log.getStartOffset())
                .setMaxTimestampMs(log.getMaxTimestampMs())
                .setLast(log.getNewest())
                .build();
    }

    /// Returns true if `segment` is not an object, but stands for offsets whose objects are lost
    /// together with the index that named them. Reading it fails as for a missing object.
    public static boolean isGap(RemoteSegment segment) {
        return segment.getIndexBytes() == 0;
    }

    /// @param maxTimestampMs no record in the gap has a larger timestamp
    static RemoteSegment gapBefore(RemoteSegment next, long startOffset, long maxTimestampMs) {
        return RemoteSegment.newBuilder()
                .setNumber(next.getNumber() - 1)
                .setStartOffset(startOffset)
                .setEndOffset(next.getStartOffset())
                .setEndPosition(next.getEndPosition() - next.getRecordsBytes())
                .setMaxTimestampMs(maxTimestampMs)
                .build();
    }

    /// Returns the ranges for the segment after `previous`, without those below `startOffset`.
    public static List<SegmentRange> after(
            RemoteSegment previous, SegmentIndex previousIndex, long startOffset) {
        var ranges = new ArrayList<>(previousIndex.getEarlierList());
        ranges.add(rangeOf(previous));
        ranges.removeIf(range -> range.getLast().getEndOffset() <= startOffset);
        long count = previous.getNumber() + 1;
        long blockSize = 1;
        while (count % (blockSize * FAN_OUT) == 0) {
            blockSize *= FAN_OUT;
        }
        while (ranges.size() > 1
                && ranges.get(ranges.size() - 2).getFirstNumber() >= count - blockSize) {
            var last = ranges.removeLast();
            var before = ranges.removeLast();
            ranges.add(
                    before.toBuilder()
                            .setLast(last.getLast())
                            .setMaxTimestampMs(
                                    Math.max(before.getMaxTimestampMs(), last.getMaxTimestampMs()))
                            .build());
        }
        return ranges;
    }

    /// Returns the epochs of an index, without those that end at or below `startOffset`.
    public static List<EpochStart> epochsFrom(SegmentIndex index, long startOffset) {
        var epochs = index.getEpochsList();
        int first = 0;
        while (first + 1 < epochs.size() && epochs.get(first + 1).getStartOffset() <= startOffset) {
            first++;
        }
        return epochs.subList(first, epochs.size());
    }

    /// Returns the leader epoch of the record at `offset`, or -1 if the records have none.
    public static int epochAt(SegmentIndex index, long offset) {
        var epochs = epochsFrom(index, offset);
        return epochs.isEmpty() ? -1 : epochs.getFirst().getEpoch();
    }
}
