package io.moldau.log.batch;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Does the part of an append that needs no state of the log, on any thread: decompression,
/// validation and recompression. It does not modify the batch.
public final class BatchPreparer {
    private BatchPreparer() {}

    /// Prepares any batch, however long that takes.
    ///
    /// @param decoder makes typical compressed batches faster; the result does not depend on it
    public static PreparedBatch prepare(
            ByteBuffer batch, BatchPolicy policy, long nowMs, @Nullable BufferDecoder decoder) {
        return prepare(batch, policy, nowMs, decoder, null);
    }

    /// @param reader gets the records if they are valid, so that it need not decompress them again
    public static PreparedBatch prepare(
            ByteBuffer batch,
            BatchPolicy policy,
            long nowMs,
            @Nullable BufferDecoder decoder,
            @Nullable Consumer<RecordCursor> reader) {
        var validator = BatchValidator.forCurrentThread();
        var rejected = checkEnvelope(validator, batch, policy);
        if (rejected != null) {
            return rejected;
        }
        var records =
                decoder == null ? null : decodeValid(validator, batch, policy, nowMs, decoder);
        var error = records != null ? null : validator.checkRecords(batch, policy.rules(), nowMs);
        if (error != null) {
            return invalid(policy, null, error);
        }
        read(batch, records, reader);
        return rewrite(batch, records, policy, validator.maxTimestampMs());
    }

    /// Like [#prepare] for a compressed batch, in bounded time and without further memory for
    /// decompression. Returns null if the records do not fit into the decoder, are invalid, or
    /// would take longer than `rewriteNanosMax` to compress.
    public static @Nullable PreparedBatch tryPrepare(
            ByteBuffer batch,
            BatchPolicy policy,
            long nowMs,
            BufferDecoder decoder,
            long rewriteNanosMax,
            @Nullable Consumer<RecordCursor> reader) {
        var validator = BatchValidator.forCurrentThread();
        var rejected = checkEnvelope(validator, batch, policy);
        if (rejected != null) {
            return rejected;
        }
        var records = decodeValid(validator, batch, policy, nowMs, decoder);
        if (records == null
                || (policy.rewrites(batch)
                        && PreparationCost.encodeNanos(policy, records.remaining())
                                > rewriteNanosMax)) {
            return null;
        }
        read(batch, records, reader);
        return rewrite(batch, records, policy, validator.maxTimestampMs());
    }

    private static void read(
            ByteBuffer batch,
            @Nullable ByteBuffer records,
            @Nullable Consumer<RecordCursor> reader) {
        if (reader != null) {
            try (var cursor = new RecordCursor(batch, records)) {
                reader.accept(cursor);
            }
        }
    }

    /// Rejects a batch as too large, without decompressing it. An error in its frame or header has
    /// precedence over `reason`.
    public static PreparedBatch reject(ByteBuffer batch, BatchPolicy policy, String reason) {
        var rejected = checkEnvelope(BatchValidator.forCurrentThread(), batch, policy);
        return rejected != null ? rejected : invalid(policy, null, BatchValidator.tooLarge(reason));
    }

    /// Only the log knows whether the batch may be transactional, so both kinds pass here.
    private static @Nullable PreparedBatch checkEnvelope(
            BatchValidator validator, ByteBuffer batch, BatchPolicy policy) {
        var error = validator.checkFrame(batch, policy.rules().maxBytes());
        if (error != null) {
            return invalid(policy, error, null);
        }
        boolean transactional = BatchLayout.isTransactional(batch, batch.position());
        error = BatchValidator.checkHeader(batch, policy.rules(), transactional);
        return error == null ? null : invalid(policy, null, error);
    }

    /// Returns the decompressed records if they fit into the decoder and are valid. Errors are left
    /// to the streams of `kafka-clients`, so that there is one source of their messages.
    private static @Nullable ByteBuffer decodeValid(
            BatchValidator validator,
            ByteBuffer batch,
            BatchPolicy policy,
            long nowMs,
            BufferDecoder decoder) {
        var records = decoder.decode(batch);
        return records != null
                        && policy.rules().decompression().allowAnyRecords(records.remaining())
                        && validator.areValid(records, batch, policy.rules(), nowMs)
                ? records
                : null;
    }

    /// @param records the decompressed records, if they are available
    private static PreparedBatch rewrite(
            ByteBuffer batch, @Nullable ByteBuffer records, BatchPolicy policy, long timestampMs) {
        if (!policy.rewrites(batch)) {
            return new PreparedBatch(policy, null, null, timestampMs, null, null);
        }
        BatchValidationError error;
        try {
            int maxBytes = policy.rules().maxBytes();
            var result = BatchEditor.recompressed(batch, records, policy.codec(), maxBytes);
            if (result.batch() != null) {
                return new PreparedBatch(policy, null, null, timestampMs, result.batch(), null);
            }
            error = BatchValidator.tooLarge(result.sizeBytes(), maxBytes);
        } catch (CodecMissingException e) {
            error = BatchValidationError.of(Errors.UNSUPPORTED_COMPRESSION_TYPE, e.getMessage());
        }
        return new PreparedBatch(policy, null, null, timestampMs, null, error);
    }

    private static PreparedBatch invalid(
            BatchPolicy policy,
            @Nullable BatchValidationError frameError,
            @Nullable BatchValidationError recordsError) {
        return new PreparedBatch(
                policy, frameError, recordsError, BatchLayout.NO_TIMESTAMP, null, null);
    }
}
