package io.moldau.log.batch;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;

/// The control record that ends a producer's transaction in a partition.
///
/// See KIP-98, and KIP-890, under which the marker carries the producer's bumped epoch.
///
/// @param coordinatorEpoch the epoch of the transaction coordinator that wrote the marker
/// @param isCommit true for a commit, false for an abort
public record TxnEndMarker(
        long producerId, short producerEpoch, int coordinatorEpoch, boolean isCommit) {
    /// Parses the control batch at index `at`, which must be entirely in the buffer. Returns empty
    /// if it is not a transaction marker.
    public static Optional<TxnEndMarker> read(ByteBuffer buffer, int at) {
        long producerId = BatchLayout.producerId(buffer, at);
        if (producerId < 0 || !BatchLayout.isTransactional(buffer, at)) {
            return Optional.empty();
        }
        var batch = buffer.slice(at, (int) BatchLayout.sizeBytes(buffer, at));
        try {
            for (var record : MemoryRecords.readableRecords(batch).records()) {
                short epoch = BatchLayout.producerEpoch(buffer, at);
                return of(producerId, epoch, record);
            }
            return Optional.empty();
        } catch (KafkaException | IllegalArgumentException _) { // An unknown control record.
            return Optional.empty();
        }
    }

    private static Optional<TxnEndMarker> of(long producerId, short producerEpoch, Record record) {
        var type = ControlRecordType.parse(record.key());
        if (type != ControlRecordType.COMMIT && type != ControlRecordType.ABORT) {
            return Optional.empty();
        }
        var marker = EndTransactionMarker.deserialize(record);
        boolean isCommit = type == ControlRecordType.COMMIT;
        return Optional.of(
                new TxnEndMarker(producerId, producerEpoch, marker.coordinatorEpoch(), isCommit));
    }

    /// Returns the marker as a control batch. The caller assigns its offset and leader epoch.
    public ByteBuffer toBatch(long timestampMs) {
        var type = isCommit ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        return MemoryRecords.withEndTransactionMarker(
                        timestampMs,
                        producerId,
                        producerEpoch,
                        new EndTransactionMarker(type, coordinatorEpoch))
                .buffer();
    }
}
