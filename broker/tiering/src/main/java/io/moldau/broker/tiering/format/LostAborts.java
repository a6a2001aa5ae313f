package io.moldau.broker.tiering.format;

import io.moldau.log.batch.BatchLayout;
import io.moldau.proto.tiering.AbortedRange;
import io.moldau.proto.tiering.RemoteSegment;
import io.moldau.proto.tiering.SegmentIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The aborted transactions of a segment whose markers the later records lack. An unclean election
/// or a power failure can remove a marker after the segment was uploaded.
///
/// A fetch takes the outcomes from the segment's index. A log that is made of the segment's batches
/// has only the markers, so the producer's next commit would cover the aborted records. Whatever
/// makes such a log must therefore pass the batches through [#omitFrom].
public final class LostAborts {
    public static final LostAborts NONE = new LostAborts(List.of());

    /// The records after a segment.
    public interface LaterRecords {
        boolean haveMarkerOf(AbortedRange transaction) throws IOException;
    }

    private final List<AbortedRange> transactions;

    private LostAborts(List<AbortedRange> transactions) {
        this.transactions = transactions;
    }

    public static LostAborts of(RemoteSegment segment, SegmentIndex index, LaterRecords later)
            throws IOException {
        var lost = new ArrayList<AbortedRange>();
        for (var aborted : index.getAbortedList()) {
            if (aborted.getLastOffset() >= segment.getEndOffset() && !later.haveMarkerOf(aborted)) {
                lost.add(aborted);
            }
        }
        return new LostAborts(lost);
    }

    /// Returns true if the segment that contains the transaction's last offset has its marker.
    public static boolean hasMarker(SegmentIndex index, AbortedRange transaction) {
        return index.getAbortedList().stream()
                .anyMatch(each ->
                        each.getProducerId() == transaction.getProducerId()
                                && each.getLastOffset() == transaction.getLastOffset());
    }

    /// Returns the remaining batches, with an empty batch in the place of each aborted one.
    public ByteBuffer omitFrom(ByteBuffer batches) {
        if (transactions.isEmpty()) {
            return batches;
        }
        var kept = ByteBuffer.allocate(batches.remaining());
        for (int at = batches.position(), size; at < batches.limit(); at += size) {
            size = (int) BatchLayout.sizeBytes(batches, at);
            kept.put(
                    isAborted(batches, at)
                            ? BatchLayout.withoutRecords(
                                    BatchLayout.baseOffset(batches, at),
                                    BatchLayout.lastOffset(batches, at),
                                    BatchLayout.leaderEpoch(batches, at))
                            : batches.slice(at, size));
        }
        return kept.flip();
    }

    private boolean isAborted(ByteBuffer batches, int at) {
        return BatchLayout.isTransactional(batches, at)
                && transactions.stream()
                        .anyMatch(each ->
                                each.getProducerId() == BatchLayout.producerId(batches, at)
                                        && each.getFirstOffset()
                                                <= BatchLayout.lastOffset(batches, at));
    }
}
