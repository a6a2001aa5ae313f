package io.moldau.broker.backup.restore;

import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.TxnEndMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// What the batch headers of a [LogObjects.Part] say about a time limit. An offset is -1 if there
/// is no such batch.
///
/// @param firstRecordOffset that of the first batch with records, whose timestamp is
///   `firstRecordMs`
/// @param firstLaterOffset that of the first batch after the limit
/// @param lastEarlierOffset that of the last batch up to the limit
/// @param events in order: the markers, and each producer's last transactional batch before its
///   marker or the end. Markers that are too early to matter are omitted.
record PartSummary(
        long firstRecordOffset,
        long firstRecordMs,
        long firstLaterOffset,
        long lastEarlierOffset,
        long lastEarlierMarkerOffset,
        List<Event> events) {
    enum Kind {
        RECORDS,
        COMMIT,
        ABORT
    }

    record Event(Kind kind, long producerId, short epoch, long offset, long timeMs) {}

    /// @param startOffset the batches that end below it are ignored
    static PartSummary of(ByteBuffer bytes, long startOffset, long untilMs) {
        long firstRecord = -1;
        long firstRecordMs = -1;
        long firstLater = -1;
        long lastEarlier = -1;
        long lastEarlierMarker = -1;
        var events = new ArrayList<Event>();
        var open = new LinkedHashMap<Long, Event>();
        for (int at = 0; at < bytes.limit(); at += (int) BatchLayout.sizeBytes(bytes, at)) {
            if (BatchLayout.lastOffset(bytes, at) < startOffset) {
                continue;
            }
            long offset = BatchLayout.baseOffset(bytes, at);
            long timeMs = BatchLayout.maxTimestamp(bytes, at);
            long producerId = BatchLayout.producerId(bytes, at);
            short epoch = BatchLayout.producerEpoch(bytes, at);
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
                if (BatchLayout.isTransactional(bytes, at)) {
                    open.put(
                            producerId, new Event(Kind.RECORDS, producerId, epoch, offset, timeMs));
                }
                continue;
            }
            var marker = TxnEndMarker.read(bytes, at);
            if (marker.isPresent()) {
                lastEarlierMarker = timeMs <= untilMs ? offset : lastEarlierMarker;
                var records = open.remove(producerId);
                if (timeMs >= untilMs - TransactionSplit.MARKER_DELAY_MS_MAX) {
                    if (records != null) {
                        events.add(records);
                    }
                    var kind = marker.get().isCommit() ? Kind.COMMIT : Kind.ABORT;
                    events.add(new Event(kind, producerId, epoch, offset, timeMs));
                }
            }
        }
        events.addAll(open.values());
        return new PartSummary(
                firstRecord, firstRecordMs, firstLater, lastEarlier, lastEarlierMarker, events);
    }

    boolean hasMarker() {
        return events.stream().anyMatch(event -> event.kind() != Kind.RECORDS);
    }
}
