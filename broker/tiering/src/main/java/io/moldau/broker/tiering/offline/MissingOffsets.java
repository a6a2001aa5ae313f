package io.moldau.broker.tiering.offline;

import java.util.ArrayList;
import java.util.List;

/// Collects the gaps between ranges of offsets, which must arrive in the order of their starts.
final class MissingOffsets {
    private final List<OffsetRange> gaps = new ArrayList<>();
    private long nextOffset;

    MissingOffsets(long startOffset) {
        this.nextOffset = startOffset;
    }

    void onFound(long startOffset, long endOffset) {
        if (startOffset > nextOffset) {
            gaps.add(new OffsetRange(nextOffset, startOffset));
        }
        nextOffset = Math.max(nextOffset, endOffset);
    }

    List<OffsetRange> upTo(long endOffset) {
        onFound(endOffset, endOffset);
        return List.copyOf(gaps);
    }
}
