package io.moldau.broker.records.codec;

import io.moldau.broker.records.value.CodecException;
import io.moldau.metadata.schema.IdRanges;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Confluent's wire format, which names the schema before the payload or in a header:
///
///     0, id (4 bytes)    | Protobuf's message indexes | payload
///     1, GUID (16 bytes) | Protobuf's message indexes          in a header; the payload has no prefix
public final class WireFormat {
    private static final int ID_PREFIX_BYTES = 5;
    private static final int GUID_PREFIX_BYTES = 17;

    /// Registries count ids from 1, or in [IdRanges]. The bound rejects most other data that starts
    /// with 0.
    private static final int LIKELY_ID_MAX = 1 << 24;

    private WireFormat() {}

    /// Returns the id if the bytes start like the wire format, and otherwise null.
    static @Nullable Integer likelyId(ByteBuffer bytes) {
        if (bytes.remaining() < ID_PREFIX_BYTES || bytes.get(bytes.position()) != 0) {
            return null;
        }
        int id = bytes.getInt(bytes.position() + 1);
        return (id > 0 && id < LIKELY_ID_MAX) || !IdRanges.containing(id).isEmpty() ? id : null;
    }

    /// Like [#likelyId], but returns null for eight bytes, because most longs start in the same
    /// way.
    public static @Nullable Integer unconfirmedId(ByteBuffer bytes) {
        return bytes.remaining() == Long.BYTES ? null : likelyId(bytes);
    }

    /// Consumes the prefix, and returns its id as an `Integer` or its GUID as a `UUID`.
    static Object readId(ByteBuffer in) {
        if (!hasPrefix(in)) {
            throw new CodecException("The bytes do not start with a zero byte and a schema id.");
        }
        return in.get() == 0 ? (Object) in.getInt() : new UUID(in.getLong(), in.getLong());
    }

    /// Returns true if the bytes start with 0 and an id, or with 1 and a GUID.
    public static boolean hasPrefix(ByteBuffer in) {
        int size = in.remaining();
        int magic = size == 0 ? -1 : in.get(in.position());
        return (magic == 0 && size >= ID_PREFIX_BYTES) || (magic == 1 && size >= GUID_PREFIX_BYTES);
    }

    static byte[] withId(int id, byte[] selector, byte[] payload) {
        return ByteBuffer.allocate(ID_PREFIX_BYTES + selector.length + payload.length)
                .put((byte) 0)
                .putInt(id)
                .put(selector)
                .put(payload)
                .array();
    }

    /// Returns Protobuf's message indexes after an id as text, without a schema. An index is one
    /// byte unless a file has more than 63 types.
    static String messageIndexes(byte[] bytes) {
        if (bytes.length <= ID_PREFIX_BYTES) {
            return "";
        }
        int count = (bytes[ID_PREFIX_BYTES] & 0xff) / 2;
        int end = Math.min(bytes.length, ID_PREFIX_BYTES + 1 + count);
        return "/" + HexFormat.of().formatHex(bytes, ID_PREFIX_BYTES, end);
    }
}
