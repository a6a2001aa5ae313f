package io.moldau.log.batch;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// The control record that ends a producer's transaction in a partition.
///
/// See KIP-98, and KIP-890, under which the marker carries the producer's bumped epoch.
///
/// @param coordinatorEpoch the epoch of the transaction coordinator that wrote the marker
/// @param isCommit true for a commit, false for an abort
/// @param decidedMs when the transaction was committed, or 0 if that is not recorded. It is the
///   same in all partitions, and so identifies the transaction of a producer that keeps its epoch.
///   It is stored in a header of the control record, which clients and Kafka ignore.
public record TxnEndMarker(
        long producerId,
        short producerEpoch,
        int coordinatorEpoch,
        boolean isCommit,
        long decidedMs) {
    private static final String DECIDED_HEADER = "decided";
    private static final int BATCH_BYTES_MAX = 128;

    /// A timestamp further in the future would hold up retention because of another node's clock.
    private static final long AHEAD_MS_MAX = 3_600_000;

    public TxnEndMarker(
            long producerId, short producerEpoch, int coordinatorEpoch, boolean isCommit) {
        this(producerId, producerEpoch, coordinatorEpoch, isCommit, 0);
    }

    public boolean hasDecisionTime() {
        return decidedMs > 0;
    }

    /// Returns the timestamp of the marker if it is appended now. That is not before the decision,
    /// although another node's clock has dated it, so a search for the marker can begin there.
    public long appendTimeMs(long nowMs) {
        return Math.clamp(decidedMs, nowMs, nowMs + AHEAD_MS_MAX);
    }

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
        long decidedMs = 0;
        for (var header : record.headers()) {
            if (header.key().equals(DECIDED_HEADER)
                    && header.value() != null
                    && header.value().length == Long.BYTES) {
                decidedMs = ByteBuffer.wrap(header.value()).getLong();
            }
        }
        return Optional.of(
                new TxnEndMarker(
                        producerId, producerEpoch, marker.coordinatorEpoch(), isCommit, decidedMs));
    }

    /// Returns the marker as a control batch. The caller assigns its offset and leader epoch.
    public ByteBuffer toBatch(long timestampMs) {
        var type = isCommit ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        var value = new EndTransactionMarker(type, coordinatorEpoch).serializeValue();
        var headers = Record.EMPTY_HEADERS;
        if (hasDecisionTime()) {
            byte[] time = ByteBuffer.allocate(Long.BYTES).putLong(decidedMs).array();
            headers = new Header[] {new RecordHeader(DECIDED_HEADER, time)};
        }
        var builder =
                MemoryRecords.builder(
                        ByteBuffer.allocate(BATCH_BYTES_MAX),
                        BatchLayout.MAGIC,
                        Compression.NONE,
                        TimestampType.CREATE_TIME,
                        /* baseOffset= */ 0,
                        timestampMs,
                        producerId,
                        producerEpoch,
                        RecordBatch.NO_SEQUENCE,
                        /* isTransactional= */ true,
                        /* isControlBatch= */ true,
                        RecordBatch.NO_PARTITION_LEADER_EPOCH);
        builder.appendControlRecordWithOffset(
                0, new SimpleRecord(timestampMs, type.recordKey(), value, headers));
        return builder.build().buffer();
    }
}
