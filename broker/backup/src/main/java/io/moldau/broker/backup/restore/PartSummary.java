package io.moldau.broker.backup.restore;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import java.nio.ByteBuffer;

/// What the batch headers of a [LogObjects.Part] say about a time limit. An offset is -1 if there
/// is no such batch.
///
/// @param firstRecordOffset that of the first batch with records, whose timestamp is
///   `firstRecordMs`
/// @param firstLaterOffset that of the first batch after the limit
/// @param lastEarlierOffset that of the last batch up to the limit
/// @param lastCommitOffset that of the last commit marker
/// @param isWithinTransactions true if the part has transactional records, but no marker
record PartSummary(
        long firstRecordOffset,
        long firstRecordMs,
        long firstLaterOffset,
        long lastEarlierOffset,
        long lastEarlierMarkerOffset,
        long lastCommitOffset,
        boolean isWithinTransactions) {

    /// @param startOffset the batches that end below it are ignored
    static PartSummary of(ByteBuffer bytes, long startOffset, long untilMs) {
        long firstRecord = -1;
        long firstRecordMs = -1;
        long firstLater = -1;
        long lastEarlier = -1;
        long lastEarlierMarker = -1;
        long lastCommit = -1;
        boolean hasMarker = false;
        boolean hasTransactions = false;
        for (int at = 0; at < bytes.limit(); at += (int) BatchLayout.sizeBytes(bytes, at)) {
            if (BatchLayout.lastOffset(bytes, at) < startOffset) {
                continue;
            }
            long offset = BatchLayout.baseOffset(bytes, at);
            long timeMs = BatchLayout.maxTimestamp(bytes, at);
            if (timeMs <= untilMs) {
                lastEarlier = offset;
            } else if (firstLater < 0) {
                firstLater = offset;
            }
            if (!BatchLayout.isControl(bytes, at)) {
                if (firstRecord < 0 && BatchLayout.recordCount(bytes, at) > 0) {
                    firstRecord = offset;
                    firstRecordMs = timeMs;
                }
                hasTransactions |= BatchLayout.isTransactional(bytes, at);
                continue;
            }
            var marker = TxnEndMarker.read(bytes, at);
            if (marker.isPresent()) {
                lastEarlierMarker = timeMs <= untilMs ? offset : lastEarlierMarker;
                lastCommit = marker.get().isCommit() ? offset : lastCommit;
                hasMarker = true;
            }
        }
        return new PartSummary(
                firstRecord,
                firstRecordMs,
                firstLater,
                lastEarlier,
                lastEarlierMarker,
                lastCommit,
                hasTransactions && !hasMarker);
    }
}
