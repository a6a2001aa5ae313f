package io.moldau.cli.records;

import io.moldau.broker.records.value.Bytes;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/// Limits the memory of one poll. A small fetch can decompress into hundreds of large records.
///
/// If a deserializer fails, the consumer returns the earlier records, and begins the next poll with
/// that one.
final class PollLimit {
    private static final long BYTES_MAX = 32 << 20;

    private long bytes;
    private boolean hasRecord;

    /// Must be called before each poll.
    void reset() {
        bytes = 0;
        hasRecord = false;
    }

    /// @param isValue a record's value is deserialized after its key
    Deserializer<byte[]> deserializer(boolean isValue) {
        return new Deserializer<>() {
            @Override
            public byte[] deserialize(String topic, byte[] data) {
                return data;
            }

            @Override
            public byte @Nullable [] deserialize(
                    String topic, Headers headers, @Nullable ByteBuffer data) {
                bytes += data == null ? 0 : data.remaining();
                if (bytes > BYTES_MAX && hasRecord) {
                    throw new SerializationException("the poll is full");
                }
                hasRecord |= isValue;
                return data == null ? null : Bytes.toArray(data);
            }
        };
    }
}
