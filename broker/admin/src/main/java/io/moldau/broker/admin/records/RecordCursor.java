package io.moldau.broker.admin.records;

import io.moldau.broker.admin.route.ApiException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;

/// The position of a read in each of its partitions.
///
/// @param positions by the partition's place in the read. A forward read continues at the offset,
///   and a backward read before it. [#UNKNOWN] for a partition that was unavailable.
record RecordCursor(boolean isBackward, List<Long> positions) {
    static final long UNKNOWN = -1;

    /// @param scope identifies the topic and the partitions, so that the cursor is valid only there
    String encode(int scope) {
        var bytes = ByteBuffer.allocate(Integer.BYTES + 1 + 10 * positions.size());
        bytes.putInt(scope).put((byte) (isBackward ? 1 : 0));
        positions.forEach(position -> ByteUtils.writeVarlong(position, bytes));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Utils.toArray(bytes.flip()));
    }

    static RecordCursor decode(String cursor, int scope) {
        try {
            var bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(cursor));
            if (bytes.getInt() != scope) {
                throw ApiException.invalid(
                        "The cursor belongs to another partition or topic, or the topic was recreated.");
            }
            boolean isBackward = bytes.get() != 0;
            var positions = new ArrayList<Long>();
            while (bytes.hasRemaining()) {
                positions.add(Math.max(UNKNOWN, ByteUtils.readVarlong(bytes)));
            }
            return new RecordCursor(isBackward, positions);
        } catch (IllegalArgumentException | BufferUnderflowException _) {
            throw ApiException.invalid("The cursor is malformed.");
        }
    }
}
