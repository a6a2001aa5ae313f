package io.moldau.broker.records.schema;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Decides whether bytes are a record of one schema. The time, the stack and the memory of a check
/// are bounded for any bytes. Thread-safe.
///
/// The *selector* is the bytes that follow the schema id, where Protobuf has its message indexes.
/// No method changes the position or the limit of a buffer, or keeps a buffer.
@NullMarked
public interface PayloadCheck {
    /// Returns null if the payload is valid.
    ///
    /// @param selector the rest of the header that has the id; or the same object as `payload`, if
    ///   the id is a prefix
    @Nullable Violation check(ByteBuffer selector, ByteBuffer payload);

    /// Returns the most heap that [#check] takes for a payload of this size.
    default long memoryBytes(int payloadBytes) {
        return 0;
    }

    /// Returns the [PayloadCodec#name] of the selected type, or null if there is none.
    @Nullable String typeName(ByteBuffer selector);
}
