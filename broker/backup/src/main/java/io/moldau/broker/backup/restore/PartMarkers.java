package io.moldau.broker.backup.restore;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The commit markers of a [LogObjects.Part], and what precedes each.
@NullMarked
record PartMarkers(List<Commit> commits, End end) {
    /// A producer's transactional batch or marker.
    ///
    /// @param brokerMs the latest timestamp up to it in its part that a broker has set, or -1
    record Batch(boolean isMarker, short epoch, long timeMs, long brokerMs) {}

    /// @param previous the producer's batch before the marker; null if the part has none
    record Commit(TxnEndMarker marker, long offset, long timeMs, @Nullable Batch previous) {}

    /// What the markers of later parts need to know.
    ///
    /// @param lastBatches by producer ID
    /// @param brokerMs the latest timestamp in the part that a broker has set, or -1
    record End(Map<Long, Batch> lastBatches, long brokerMs) {}

    /// @param startOffset the batches that end below it are ignored
    static PartMarkers of(ByteBuffer bytes, long startOffset) {
        var commits = new ArrayList<Commit>();
        var lastBatches = new HashMap<Long, Batch>();
        long brokerMs = -1;
        for (int at = 0; at < bytes.limit(); at += (int) BatchLayout.sizeBytes(bytes, at)) {
            if (BatchLayout.lastOffset(bytes, at) < startOffset) {
                continue;
            }
            long timeMs = BatchLayout.maxTimestamp(bytes, at);
            boolean isMarker = BatchLayout.isControl(bytes, at);
            if (isMarker || BatchLayout.hasAppendTime(bytes, at)) {
                brokerMs = Math.max(brokerMs, timeMs);
            }
            if (BatchLayout.isTransactional(bytes, at)) {
                var previous =
                        lastBatches.put(
                                BatchLayout.producerId(bytes, at),
                                new Batch(
                                        isMarker,
                                        BatchLayout.producerEpoch(bytes, at),
                                        timeMs,
                                        brokerMs));
                var marker = isMarker ? TxnEndMarker.read(bytes, at).orElse(null) : null;
                if (marker != null && marker.isCommit()) {
                    commits.add(
                            new Commit(
                                    marker, BatchLayout.baseOffset(bytes, at), timeMs, previous));
                }
            }
        }
        return new PartMarkers(commits, new End(lastBatches, brokerMs));
    }
}
