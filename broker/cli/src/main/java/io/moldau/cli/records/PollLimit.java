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

    /// Identifies the current record: the deserializers are not called for a null key or value.
    private @Nullable Headers current;

    /// Must be called before each poll.
    void reset() {
        bytes = 0;
        current = null;
    }

    @SuppressWarnings("ReferenceEquality") // Different records can have equal headers.
    Deserializer<byte[]> deserializer() {
        return new Deserializer<>() {
            @Override
            public byte[] deserialize(String topic, byte[] data) {
                return data;
            }

            @Override
            public byte @Nullable [] deserialize(
                    String topic, Headers headers, @Nullable ByteBuffer data) {
                if (headers != current) {
                    if (bytes > BYTES_MAX) {
                        throw new SerializationException("the poll is full");
                    }
                    current = headers;
                    for (var header : headers.toArray()) {
                        bytes += header.value() == null ? 0 : header.value().length;
                    }
                }
                bytes += data == null ? 0 : data.remaining();
                return data == null ? null : Bytes.toArray(data);
            }
        };
    }
}
