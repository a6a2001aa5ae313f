package io.moldau.log.batch;

import io.moldau.log.batch.BatchValidationError.RecordError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32C;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Validates the records that a client has produced to a partition, which must be exactly one
/// well-formed v2 batch.
///
/// Reads every byte once for the CRC and parses every record once. The checks and error codes
/// follow Kafka's broker. Not thread-safe.
public final class BatchValidator {
    private static final ThreadLocal<BatchValidator> PER_THREAD =
            ThreadLocal.withInitial(BatchValidator::new);

    static final int CODEC_MAX = 4;
    private static final int ATTRIBUTES_AT = 21;

    private final CRC32C crc = new CRC32C();
    private final RecordReader reader = new RecordReader(new SmallBufferCache());
    private long maxTimestampMs;

    /// Returns the calling thread's instance.
    static BatchValidator forCurrentThread() {
        return PER_THREAD.get();
    }

    /// Validates the bytes between the buffer's position and limit. Returns null if they are valid.
    public @Nullable BatchValidationError check(ByteBuffer batch, BatchRules rules, long nowMs) {
        var error = checkFrame(batch, rules.maxBytes());
        if (error == null) {
            error = checkHeader(batch, rules, rules.transactional());
        }
        return error != null ? error : checkRecords(batch, rules, nowMs);
    }

    /// Returns the largest record timestamp of the last validated batch, or -1 if its records have
    /// none.
    public long maxTimestampMs() {
        return maxTimestampMs;
    }

    @Nullable BatchValidationError checkFrame(ByteBuffer batch, int maxBytes) {
        int at = batch.position();
        int remaining = batch.remaining();
        if (remaining < BatchLayout.PREFIX_BYTES + Integer.BYTES + 1) {
            return invalid("a produce request must contain one record batch per partition");
        }
        byte magic = BatchLayout.magic(batch, at);
        if (magic == 0 || magic == 1) {
            return invalid("message format v%s is no longer supported; use v2".formatted(magic));
        }
        if (magic != BatchLayout.MAGIC) {
            return corrupt("unknown message format " + magic);
        }
        long size = BatchLayout.sizeBytes(batch, at);
        if (size < BatchLayout.HEADER_BYTES) {
            return corrupt("invalid batch size %s".formatted(size));
        }
        if (size > remaining) {
            return invalid(
                    "batch of %s bytes is truncated after %s bytes".formatted(size, remaining));
        }
        if (size < remaining) {
            return invalid("a produce request must contain exactly one record batch per partition");
        }
        if (size > maxBytes) {
            return tooLarge(size, maxBytes);
        }
        return checkCrc(batch, at, remaining);
    }

    private @Nullable BatchValidationError checkCrc(ByteBuffer batch, int at, int size) {
        crc.reset();
        crc.update(batch.slice(at + ATTRIBUTES_AT, size - ATTRIBUTES_AT));
        int computed = (int) crc.getValue();
        int stored = BatchLayout.crc(batch, at);
        if (computed == stored) {
            return null;
        }
        return corrupt(
                String.format(
                        Locale.ROOT,
                        "batch is corrupt: stored CRC is %08x, computed CRC is %08x",
                        stored,
                        computed));
    }

    static @Nullable BatchValidationError checkHeader(
            ByteBuffer batch, BatchRules rules, boolean transactional) {
        int at = batch.position();
        if (BatchLayout.isControl(batch, at)) {
            return invalid("clients may not write control records");
        }
        if (BatchLayout.isTransactional(batch, at) != transactional) {
            return BatchValidationError.of(
                    Errors.INVALID_TXN_STATE,
                    transactional
                            ? "expected a transactional batch, but the batch is not transactional"
                            : "the batch is transactional, but the producer has no open transaction"
                                    + " in this partition");
        }
        if (transactional && BatchLayout.producerId(batch, at) < 0) {
            return invalid("a transactional batch must have a producer id");
        }
        if (BatchLayout.codec(batch, at) > CODEC_MAX) {
            return BatchValidationError.of(
                    Errors.UNSUPPORTED_COMPRESSION_TYPE,
                    "unknown compression codec " + BatchLayout.codec(batch, at));
        }
        int count = BatchLayout.recordCount(batch, at);
        if (count <= 0) {
            return invalid("invalid record count " + count);
        }
        if (BatchLayout.lastOffsetDelta(batch, at) != count - 1) {
            return invalid(
                    "batch of %s records has last offset delta %s"
                            .formatted(count, BatchLayout.lastOffsetDelta(batch, at)));
        }
        if (BatchLayout.producerId(batch, at) >= 0
                && (BatchLayout.baseSequence(batch, at) < 0
                        || BatchLayout.producerEpoch(batch, at) < 0)) {
            return invalid(
                    "a batch with a producer id must have a producer epoch and a sequence number");
        }
        if (BatchLayout.hasAppendTime(batch, at) && !rules.usesLogAppendTime()) {
            return BatchValidationError.of(
                    Errors.INVALID_TIMESTAMP, "producers may not set the timestamp type");
        }
        return null;
    }

    /// Returns true if `records`, which were decompressed from the batch, are valid.
    boolean areValid(ByteBuffer records, ByteBuffer batch, BatchRules rules, long nowMs) {
        try {
            reader.open(records);
            return checkEachRecord(batch, rules, nowMs) == null;
        } catch (MalformedBatchException _) {
            return false;
        } finally {
            reader.close();
        }
    }

    @Nullable BatchValidationError checkRecords(ByteBuffer batch, BatchRules rules, long nowMs) {
        try {
            reader.setLimits(rules.decompression());
            reader.open(batch, batch.position(), batch.remaining());
            return checkEachRecord(batch, rules, nowMs);
        } catch (MalformedBatchException.TooLarge e) {
            return tooLarge(e.getMessage());
        } catch (MalformedBatchException e) {
            return invalid(e.getMessage());
        } catch (CodecMissingException e) {
            return BatchValidationError.of(Errors.UNSUPPORTED_COMPRESSION_TYPE, e.getMessage());
        } finally {
            reader.close(); // Codecs hold native memory, which the garbage collector does not free.
        }
    }

    private @Nullable BatchValidationError checkEachRecord(
            ByteBuffer batch, BatchRules rules, long nowMs) {
        int count = BatchLayout.recordCount(batch, batch.position());
        long baseTimestamp = BatchLayout.baseTimestamp(batch, batch.position());
        long oldest = oldestAllowed(rules, nowMs);
        long newest = newestAllowed(rules, nowMs);
        RecordErrors errors = null;
        long max = BatchLayout.NO_TIMESTAMP;
        for (int i = 0; i < count; i++) {
            reader.next();
            if (reader.offsetDelta() != i) {
                return invalid("record %s has offset delta %s".formatted(i, reader.offsetDelta()));
            }
            long timestamp = baseTimestamp + reader.timestampDelta();
            max = Math.max(max, timestamp);
            if (rules.keysRequired() && !reader.hasKey()) {
                errors =
                        RecordErrors.add(
                                errors, i, "a record for a compacted topic must have a key", false);
            } else if (timestamp != BatchLayout.NO_TIMESTAMP
                    && (timestamp < oldest || timestamp > newest)) {
                String message =
                        errors != null && errors.isFull()
                                ? ""
                                : "timestamp %s is outside the allowed range %s to %s (message.timestamp.before.max.ms and message.timestamp.after.max.ms)"
                                        .formatted(timestamp, oldest, newest);
                errors = RecordErrors.add(errors, i, message, true);
            }
        }
        if (!reader.atEnd()) {
            return invalid("batch has trailing bytes after its %s records".formatted(count));
        }
        maxTimestampMs = max;
        return errors == null ? null : errors.toBatchError();
    }

    private static long oldestAllowed(BatchRules rules, long nowMs) {
        boolean isLimited = !rules.usesLogAppendTime() && rules.beforeMaxMs() < nowMs;
        return isLimited ? nowMs - rules.beforeMaxMs() : Long.MIN_VALUE;
    }

    private static long newestAllowed(BatchRules rules, long nowMs) {
        boolean isLimited =
                !rules.usesLogAppendTime() && rules.afterMaxMs() < Long.MAX_VALUE - nowMs;
        return isLimited ? nowMs + rules.afterMaxMs() : Long.MAX_VALUE;
    }

    private static BatchValidationError invalid(String message) {
        return BatchValidationError.of(Errors.INVALID_RECORD, message);
    }

    private static BatchValidationError corrupt(String message) {
        return BatchValidationError.of(Errors.CORRUPT_MESSAGE, message);
    }

    /// Also used for a batch that exceeds the limit after recompression.
    static BatchValidationError tooLarge(long size, int maxBytes) {
        return tooLarge("batch of %s bytes exceeds max.message.bytes %s".formatted(size, maxBytes));
    }

    /// The Java producer splits a batch of several records on this error, and on no other.
    static BatchValidationError tooLarge(String message) {
        return BatchValidationError.of(Errors.MESSAGE_TOO_LARGE, message);
    }

    /// Collects the errors of the invalid records.
    private static final class RecordErrors {
        private final List<RecordError> errors = new ArrayList<>();
        private boolean hasTimestampError;

        private static RecordErrors add(
                RecordErrors existing, int index, String message, boolean isTimestampError) {
            var errors = existing == null ? new RecordErrors() : existing;
            errors.hasTimestampError |= isTimestampError;
            if (!errors.isFull()) {
                errors.errors.add(new RecordError(index, message));
            }
            return errors;
        }

        private boolean isFull() {
            return errors.size() == BatchValidationError.RECORDS_MAX;
        }

        private BatchValidationError toBatchError() {
            return BatchValidationError.ofRecords(
                    hasTimestampError ? Errors.INVALID_TIMESTAMP : Errors.INVALID_RECORD,
                    errors.size(),
                    errors);
        }
    }
}
