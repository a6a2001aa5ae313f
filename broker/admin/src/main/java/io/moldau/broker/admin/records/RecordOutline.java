package io.moldau.broker.admin.records;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// The fields that determine whether a record is decoded. Decoding creates objects for each header,
/// which can be as small as two bytes.
///
/// @param end the position after the record
record RecordOutline(int offsetDelta, int headers, int end) {
    /// Reads the record at the position of `payload`, which does not change.
    static RecordOutline of(ByteBuffer payload) {
        var in = payload.duplicate();
        try {
            int size = ByteUtils.readVarint(in);
            in.limit(in.position() + size);
            in.get(); // The attributes.
            ByteUtils.readVarlong(in); // The timestamp delta.
            int offsetDelta = ByteUtils.readVarint(in);
            skipKeyOrValue(in);
            skipKeyOrValue(in);
            return new RecordOutline(offsetDelta, ByteUtils.readVarint(in), in.limit());
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            throw new InvalidRecordException("a record is malformed", malformed);
        }
    }

    private static void skipKeyOrValue(ByteBuffer in) {
        int size = ByteUtils.readVarint(in);
        in.position(in.position() + Math.max(0, size));
    }
}
