package io.moldau.broker.records.schema;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Converts the payloads of one type. Its methods throw
/// [io.moldau.broker.records.value.CodecException] for data that does not match it. Thread-safe.
public interface PayloadCodec {
    /// Returns the full name of an Avro or Protobuf type, or the title of a JSON Schema.
    @Nullable String name();

    /// Decodes all remaining bytes.
    @Nullable Object decode(ByteBuffer payload);

    /// Rejects a payload that [#decode] accepts, but whose value lacks some of its data.
    default void requireLossless(ByteBuffer payload) {}

    byte[] encode(@Nullable Object value);

    default byte[] encode(@Nullable Object value, AvroBytes bytes) {
        return encode(value);
    }

    /// Returns the bytes that [Schema#readType] consumes for this type.
    default byte[] selector() {
        return new byte[0];
    }
}
