package io.moldau.log.batch;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/// Compares a producer's batch with a stored one, whose append time and codec may differ.
@NullMarked
public final class BatchContent {
    private static final int CHUNK_BYTES = 16 * 1024;

    private BatchContent() {}

    /// Returns true if both have the same records. Each buffer is one valid batch on the heap,
    /// starting at index 0.
    public static boolean isSame(ByteBuffer sent, ByteBuffer stored) {
        return BatchLayout.baseTimestamp(sent, 0) == BatchLayout.baseTimestamp(stored, 0)
                && BatchLayout.recordCount(sent, 0) == BatchLayout.recordCount(stored, 0)
                && (BatchLayout.codec(sent, 0) == BatchLayout.codec(stored, 0)
                        ? payloadOf(sent).equals(payloadOf(stored))
                        : checksumOf(sent) == checksumOf(stored));
    }

    private static ByteBuffer payloadOf(ByteBuffer batch) {
        return batch.slice(BatchLayout.HEADER_BYTES, batch.limit() - BatchLayout.HEADER_BYTES);
    }

    /// Returns the checksum of the uncompressed records.
    private static long checksumOf(ByteBuffer batch) {
        var checksum = new CRC32C();
        if (BatchLayout.codec(batch, 0) == 0) {
            checksum.update(payloadOf(batch));
            return checksum.getValue();
        }
        var chunk = new byte[CHUNK_BYTES];
        var reader = new RecordReader();
        try (var _ = StoredBatchMemory.reserveFor(batch.duplicate())) {
            reader.open(batch, 0, batch.limit());
            for (int count = 0; count >= 0; count = reader.readRaw(chunk, 0)) {
                checksum.update(chunk, 0, count);
            }
        } finally {
            reader.close();
        }
        return checksum.getValue();
    }
}
