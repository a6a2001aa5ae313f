package io.moldau.log.clean;

import io.moldau.log.batch.BatchLayout;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/// What the first pass has found out about each dirty record, so that the second pass need not hash
/// its key again, nor decompress a batch whose records are all retained or all removed.
///
/// A record is *obsolete* if a later one has its key, or if it has no key. The offsets beyond the
/// memory limit are not covered, and the [OffsetMap] decides about them. Not thread-safe.
@NullMarked
final class ObsoleteOffsets {
    /// One offset is covered per this many bytes of the offset map's limit.
    private static final int MAP_BYTES_PER_OFFSET = 4;

    private final long firstOffset;
    private final BitSet obsolete = new BitSet();
    private final BitSet tombstones = new BitSet();
    private long endOffset;
    private long previousOffset = -1;

    ObsoleteOffsets(long firstOffset, long mapBytes) {
        this.firstOffset = firstOffset;
        this.endOffset = firstOffset + Math.min(mapBytes / MAP_BYTES_PER_OFFSET, Integer.MAX_VALUE);
    }

    /// Each of the two sets has a bit per offset, and doubles its array when it grows.
    static long bytesMax(long mapBytes) {
        return 2 * 2 * (mapBytes / MAP_BYTES_PER_OFFSET) / Byte.SIZE;
    }

    /// Must be called for each dirty record, in the order of the log.
    void onRecord(long offset, long batchBaseOffset, long batchLastOffset, boolean hasValue) {
        // Kafka does not check the offset deltas in an uncompressed batch. If they are wrong, an
        // offset does not identify a record.
        if (offset <= previousOffset || offset < batchBaseOffset || offset > batchLastOffset) {
            endOffset = firstOffset;
        }
        previousOffset = offset;
        if (!hasValue) {
            set(tombstones, offset);
        }
    }

    /// Ignores a negative offset.
    void add(long offset) {
        set(obsolete, offset);
    }

    private void set(BitSet bits, long offset) {
        if (offset >= firstOffset && offset < endOffset) {
            bits.set(indexOf(offset));
        }
    }

    /// The other queries apply only to a batch that is covered.
    boolean covers(ByteBuffer batch, int at) {
        return BatchLayout.baseOffset(batch, at) >= firstOffset
                && BatchLayout.lastOffset(batch, at) < Math.min(endOffset, previousOffset + 1);
    }

    boolean contains(long offset) {
        return offset >= firstOffset && obsolete.get(indexOf(offset));
    }

    int countIn(ByteBuffer batch, int at) {
        return count(obsolete, batch, at);
    }

    boolean hasTombstone(ByteBuffer batch, int at) {
        return count(tombstones, batch, at) > 0;
    }

    private int count(BitSet bits, ByteBuffer batch, int at) {
        return bits.get(
                        indexOf(BatchLayout.baseOffset(batch, at)),
                        indexOf(BatchLayout.lastOffset(batch, at)) + 1)
                .cardinality();
    }

    private int indexOf(long offset) {
        return (int) (offset - firstOffset);
    }
}
