package io.moldau.broker.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.RecordModel.DecodedData;
import io.moldau.broker.admin.model.RecordModel.RecordData;
import io.moldau.broker.admin.model.RecordModel.RecordHeader;
import io.moldau.broker.admin.model.RecordModel.TopicRecord;
import io.moldau.broker.admin.model.RecordModel.TransactionOutcome;
import io.moldau.broker.records.codec.Decoded;
import io.moldau.broker.records.codec.ExportChecksum;
import io.moldau.broker.records.codec.RecordView;
import io.moldau.broker.records.codec.WireFormat;
import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.RecordPart;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.ArrayList;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A record as it was fetched. Its key, value and headers are slices of the fetched bytes.
///
/// @param transaction null if the record is not transactional
record StoredRecord(
        int partition, Record record, long producerId, @Nullable TransactionOutcome transaction) {
    /// The approximate size of the objects or the JSON around a record's bytes, and around each
    /// header's.
    private static final int OVERHEAD_BYTES = 100;

    long overheadBytes() {
        return OVERHEAD_BYTES * (1L + record.headers().length);
    }

    long offset() {
        return record.offset();
    }

    RecordView.Position position(String topic) {
        return new RecordView.Position(topic, partition, offset(), record.timestamp());
    }

    RecordView view(String topic, RecordView.Decoders decoders) {
        return new RecordView(
                position(topic), record.key(), record.value(), record.headers(), decoders);
    }

    /// Returns the size of the record if its key and value are truncated.
    long truncatedBytes(int truncateBytes) {
        long omitted =
                Math.max(0, (long) record.valueSize() - truncateBytes)
                        + Math.max(0, (long) record.keySize() - truncateBytes);
        return record.sizeInBytes() - omitted + overheadBytes();
    }

    /// @param truncateBytes the limit for the key, the value and each header's value, and for the
    ///   characters of their decoded forms
    TopicRecord toModel(RecordView view, int truncateBytes) {
        var headers = new ArrayList<RecordHeader>();
        for (var header : record.headers()) {
            var value = Utils.wrapNullable(header.value());
            headers.add(new RecordHeader(header.key(), data(value, null, truncateBytes)));
        }
        return new TopicRecord(
                partition,
                offset(),
                record.timestamp(),
                data(record.key(), view.decoded(RecordPart.KEY), truncateBytes),
                data(record.value(), view.decoded(RecordPart.VALUE), truncateBytes),
                headers,
                transaction,
                producerId < 0 ? null : producerId);
    }

    private static @Nullable RecordData data(
            @Nullable ByteBuffer bytes, @Nullable Decoded decoded, int truncateBytes) {
        if (bytes == null) {
            return null;
        }
        int size = bytes.remaining();
        boolean isTruncated = size > truncateBytes;
        var shown = bytes.slice(bytes.position(), Math.min(size, truncateBytes));
        var value = decoded instanceof Decoded.Value each ? each : null;
        var schemaId = value == null ? WireFormat.unconfirmedId(bytes) : value.schemaId();
        var text = schemaId == null ? decode(shown.duplicate(), isTruncated) : null;
        return new RecordData(
                text,
                text == null ? Bytes.toBase64(shown) : null,
                size,
                isTruncated,
                schemaId,
                value == null ? null : decodedData(bytes, value, truncateBytes),
                decoded instanceof Decoded.Failed failed ? failed.message() : null,
                decoded instanceof Decoded.Failed(RegistryUnavailableException _, _));
    }

    private static DecodedData decodedData(
            ByteBuffer bytes, Decoded.Value value, int truncateChars) {
        var text = value.text();
        int end = Math.min(text.length(), truncateChars);
        if (end > 0 && Character.isHighSurrogate(text.charAt(end - 1))) {
            end--;
        }
        return new DecodedData(
                value.format(),
                value.isGuess(),
                text.substring(0, end),
                end < text.length(),
                value.typeName(),
                ExportChecksum.of(bytes, value.value()).toString());
    }

    /// Returns null unless the bytes are UTF-8. Truncated bytes may end within a character.
    private static @Nullable String decode(ByteBuffer bytes, boolean isTruncated) {
        var text = CharBuffer.allocate(bytes.remaining());
        return UTF_8.newDecoder().decode(bytes, text, !isTruncated).isError()
                ? null
                : text.flip().toString();
    }
}
