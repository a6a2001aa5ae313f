package io.moldau.broker.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.RecordModel.RecordData;
import io.moldau.broker.admin.model.RecordModel.RecordHeader;
import io.moldau.broker.admin.model.RecordModel.TopicRecord;
import io.moldau.broker.admin.model.RecordModel.TransactionOutcome;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.Base64;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A record as it was fetched. Its key, value and headers are slices of the fetched bytes.
///
/// @param transaction null if the record is not transactional
record StoredRecord(
        int partition, Record record, long producerId, @Nullable TransactionOutcome transaction) {
    private static final int SCHEMA_PREFIX_BYTES = 5;

    /// Registries count schema ids from 1. The bound rejects most other data that starts with 0.
    private static final int SCHEMA_ID_MAX = 1 << 24;

    /// The approximate size of the objects or the JSON around a record's bytes, and around each
    /// header's.
    private static final int OVERHEAD_BYTES = 100;

    long overheadBytes() {
        return OVERHEAD_BYTES * (1L + record.headers().length);
    }

    long offset() {
        return record.offset();
    }

    /// @param truncateBytes the limit for the key, the value and each header's value
    TopicRecord toModel(int truncateBytes) {
        var headers = new ArrayList<RecordHeader>();
        for (var header : record.headers()) {
            var value = Utils.wrapNullable(header.value());
            headers.add(new RecordHeader(header.key(), data(value, truncateBytes)));
        }
        return new TopicRecord(
                partition,
                offset(),
                record.timestamp(),
                data(record.key(), truncateBytes),
                data(record.value(), truncateBytes),
                headers,
                transaction,
                producerId < 0 ? null : producerId);
    }

    private static @Nullable RecordData data(@Nullable ByteBuffer bytes, int truncateBytes) {
        if (bytes == null) {
            return null;
        }
        int size = bytes.remaining();
        boolean isTruncated = size > truncateBytes;
        var shown = bytes.slice(bytes.position(), Math.min(size, truncateBytes));
        var schemaId = schemaId(bytes);
        var text = schemaId == null ? decode(shown.duplicate(), isTruncated) : null;
        var base64 = text == null ? Base64.getEncoder().encodeToString(Utils.toArray(shown)) : null;
        return new RecordData(text, base64, size, isTruncated, schemaId);
    }

    /// Returns null unless the bytes are UTF-8. Truncated bytes may end within a character.
    private static @Nullable String decode(ByteBuffer bytes, boolean isTruncated) {
        var text = CharBuffer.allocate(bytes.remaining());
        return UTF_8.newDecoder().decode(bytes, text, !isTruncated).isError()
                ? null
                : text.flip().toString();
    }

    private static @Nullable Integer schemaId(ByteBuffer bytes) {
        if (bytes.remaining() < SCHEMA_PREFIX_BYTES || bytes.get(bytes.position()) != 0) {
            return null;
        }
        int id = bytes.getInt(bytes.position() + 1);
        return id > 0 && id < SCHEMA_ID_MAX ? id : null;
    }
}
