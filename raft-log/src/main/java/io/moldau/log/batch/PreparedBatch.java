package io.moldau.log.batch;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// What the [BatchPreparer] has determined about a client's batch.
///
/// @param frameError an invalid size, format or CRC
/// @param recordsError an error in the header or the records
/// @param maxTimestampMs the largest timestamp of the records, if they are valid
/// @param rewritten the batch in the topic's codec; null if it is stored as it was sent
/// @param rewriteError why a valid batch cannot be stored in the topic's codec
/// @param contentError why the caller rejects a valid batch, unless it is a duplicate
public record PreparedBatch(
        BatchPolicy policy,
        @Nullable BatchValidationError frameError,
        @Nullable BatchValidationError recordsError,
        long maxTimestampMs,
        @Nullable ByteBuffer rewritten,
        @Nullable BatchValidationError rewriteError,
        @Nullable BatchValidationError contentError) {

    PreparedBatch(
            BatchPolicy policy,
            @Nullable BatchValidationError frameError,
            @Nullable BatchValidationError recordsError,
            long maxTimestampMs,
            @Nullable ByteBuffer rewritten,
            @Nullable BatchValidationError rewriteError) {
        this(policy, frameError, recordsError, maxTimestampMs, rewritten, rewriteError, null);
    }

    public PreparedBatch withContentError(@Nullable BatchValidationError error) {
        return error == null
                ? this
                : new PreparedBatch(
                        policy,
                        frameError,
                        recordsError,
                        maxTimestampMs,
                        rewritten,
                        rewriteError,
                        error);
    }

    /// Returns true if the frame, the header and the records are well-formed.
    public boolean hasValidRecords() {
        return frameError == null && recordsError == null;
    }

    /// Returns false if the topic's settings have changed, so that the batch must be prepared
    /// again.
    public boolean isFor(BatchPolicy current) {
        return policy.equals(current);
    }

    /// @param original the policy from which [BatchPolicy#within] has derived this one's
    public PreparedBatch asFor(BatchPolicy original) {
        return isFor(original)
                ? this
                : new PreparedBatch(
                        original,
                        frameError,
                        recordsError,
                        maxTimestampMs,
                        rewritten,
                        rewriteError,
                        contentError);
    }

    /// Returns why the batch is invalid, or null if it is valid.
    ///
    /// @param transactional true if the batch must be transactional, false if it must not be
    public @Nullable BatchValidationError validationError(ByteBuffer batch, boolean transactional) {
        if (frameError != null) {
            return frameError;
        }
        var error = BatchValidator.checkHeader(batch, policy.rules(), transactional);
        return error != null ? error : recordsError;
    }

    /// Returns the heap that this object holds until the batch is appended.
    public long memoryBytes() {
        return rewritten == null ? 0 : rewritten.capacity();
    }
}
