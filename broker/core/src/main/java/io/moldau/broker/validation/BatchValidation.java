package io.moldau.broker.validation;

import io.moldau.broker.validation.InvalidProducers.Producer;
import io.moldau.broker.validation.rule.InvalidRecord;
import io.moldau.broker.validation.rule.InvalidRecord.Cause;
import io.moldau.broker.validation.rule.RecordCheck;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.log.AppendResult;
import io.moldau.log.batch.BatchValidationError;
import io.moldau.log.batch.BatchValidationError.RecordError;
import io.moldau.log.batch.RecordCursor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The validation of one batch, in turns. A turn gets a cursor at the start of the batch, skips the
/// records of the earlier turns, and ends early if its time is up, if a record needs more memory,
/// or if the node must catch up with the quorum. Used by one thread at a time.
@NullMarked
public final class BatchValidation {
    /// The expected time to check the ids of one record.
    public static final long ID_CHECK_NANOS = 40;

    private static final long TURN_NANOS = 10_000_000;

    private static final long FIRST_MEMORY_BYTES = 1024 * 1024;

    private static final BatchValidationError UNFINISHED =
            new BatchValidationError(
                    Errors.NOT_ENOUGH_REPLICAS,
                    "the topic's settings have changed before the records were validated; retry the request",
                    List.of());

    private static final BatchValidationError NO_QUORUM =
            new BatchValidationError(
                    Errors.NOT_ENOUGH_REPLICAS,
                    "this node does not know a record's schema, and the metadata quorum does not respond; retry the request",
                    List.of());

    private final RecordValidation node;
    private final ValidationRule rule;
    private final Supplier<Producer> producer;
    private final long barrierNumber;

    private int nextIndex;
    private boolean isDone;
    private long memoryBytes = FIRST_MEMORY_BYTES;
    private boolean needsBarrier;
    private boolean hasAwaitedBarrier;

    /// True if a schema is unknown, but may exist.
    private boolean isUndecided;

    private @Nullable Findings findings;

    private record Findings(
            InvalidRecord first, List<RecordError> errors, Map<Cause, Integer> counts) {}

    /// Must be created when the batch has arrived.
    public BatchValidation(
            RecordValidation node, ValidationRule rule, Supplier<Producer> producer) {
        this.node = node;
        this.rule = rule;
        this.producer = producer;
        this.barrierNumber = node.barrier.nextNumber();
    }

    /// Returns true if a valid record takes about [#ID_CHECK_NANOS], whatever its size and schema.
    public boolean checksOnlyIds() {
        return !rule.parsesSchemas();
    }

    public boolean isDone() {
        return isDone;
    }

    /// Returns the memory that the next turn on a worker needs.
    public long memoryBytes() {
        return memoryBytes;
    }

    /// Runs a turn that [checks only ids][#checksOnlyIds()], and leaves invalid records to a
    /// worker.
    public void runOnShard(RecordCursor records) {
        var check = node.checkOnShard(rule);
        while (records.next()) {
            records.read();
            if (check.check(records, 0) != null) {
                nextIndex = Math.max(nextIndex, records.index());
                return;
            }
        }
        isDone = true;
    }

    /// Starts a turn, which includes the time that the caller needs for the cursor.
    ///
    /// @param memoryLimitBytes the most memory that any turn can get
    public Consumer<RecordCursor> newTurn(long memoryLimitBytes) {
        long startNanos = node.clock.monotonicNanos();
        return records -> runOnWorker(records, startNanos, memoryLimitBytes);
    }

    private void runOnWorker(RecordCursor records, long startNanos, long memoryLimitBytes) {
        boolean isCurrent = node.barrier.hasPassed(barrierNumber); // Before the image is read.
        var check = node.newCheck(rule);
        for (int i = 0; i < nextIndex; i++) {
            var _ = records.next();
        }
        // At most a fifth of a turn repeats the decompression of the earlier ones.
        long nowNanos = node.clock.monotonicNanos();
        long endNanos = nowNanos + Math.max(TURN_NANOS, 4 * (nowNanos - startNanos));
        for (int first = nextIndex; records.next(); ) {
            if (nextIndex > first && node.clock.monotonicNanos() - endNanos > 0) {
                return;
            }
            var invalid = check(check, records, memoryLimitBytes);
            if (invalid != null && !decide(invalid, isCurrent, memoryLimitBytes)) {
                return;
            }
            nextIndex++;
        }
        isDone = true;
    }

    /// A check states the memory of its worst case, which has a bound. A turn that has all the
    /// memory therefore runs it in any case.
    private @Nullable InvalidRecord check(
            RecordCheck check, RecordCursor record, long memoryLimitBytes) {
        if (record.memoryBytes() > Math.min(memoryBytes, memoryLimitBytes)) {
            return new InvalidRecord(
                    "value",
                    Cause.TOO_LARGE,
                    "",
                    "The record has %s bytes after decompression, which is more than the node has for validation. Send smaller records, or give the node more memory."
                            .formatted(record.sizeBytes()));
        }
        record.read();
        return check.check(
                record,
                memoryBytes < memoryLimitBytes
                        ? memoryBytes - record.memoryBytes()
                        : Long.MAX_VALUE);
    }

    /// Returns false if the next turn must check the record again.
    private boolean decide(InvalidRecord invalid, boolean isCurrent, long memoryLimitBytes) {
        if (invalid.cause() == Cause.TOO_LARGE && memoryBytes < memoryLimitBytes) {
            memoryBytes *= 4;
            return false;
        }
        if (invalid.cause() == Cause.UNKNOWN_SCHEMA && !isCurrent && !isReportedWithoutWait()) {
            needsBarrier = !hasAwaitedBarrier;
            isUndecided |= hasAwaitedBarrier;
            return hasAwaitedBarrier;
        }
        if (findings == null) {
            findings = new Findings(invalid, new ArrayList<>(), new EnumMap<>(Cause.class));
        }
        findings.counts().merge(invalid.cause(), 1, Integer::sum);
        if (rule.rejects() && findings.errors().size() < BatchValidationError.RECORDS_MAX) {
            findings.errors().add(new RecordError(nextIndex, invalid.message()));
        }
        return true;
    }

    /// The wait only keeps a correct client from being named, and a report must not slow a client
    /// down. After a wait without a response, the client is named, so that it waits only once.
    private boolean isReportedWithoutWait() {
        return !rule.rejects()
                && (hasAwaitedBarrier
                        || findings != null
                        || node.invalidProducers().contains(producer.get()));
    }

    /// Runs `task` on any thread, as soon as the next turn may start.
    public void afterTurn(Runnable task) {
        if (needsBarrier) {
            needsBarrier = false;
            hasAwaitedBarrier = true;
            var _ = node.barrier.await(barrierNumber).thenRun(task);
        } else {
            task.run();
        }
    }

    /// Returns why the batch must not be stored, or null if it may be.
    public @Nullable BatchValidationError error() {
        if (!rule.rejects()) {
            return null;
        }
        if (!isDone || findings == null) {
            return !isDone ? UNFINISHED : isUndecided ? NO_QUORUM : null;
        }
        int count = findings.counts().values().stream().mapToInt(Integer::intValue).sum();
        // If a response has a single record error, librdkafka gives its code to all records of the
        // batch. Clients ignore a repetition.
        var errors =
                count == 1 && nextIndex > 1
                        ? Collections.nCopies(2, findings.errors().getFirst())
                        : findings.errors();
        return BatchValidationError.ofRecords(Errors.INVALID_RECORD, count, errors);
    }

    /// Reports the invalid records, unless the batch is a duplicate or has failed for another
    /// reason. Its retry is then reported.
    public void onResult(AppendResult result) {
        if (findings == null) {
            return;
        }
        boolean isRejected =
                result instanceof AppendResult.Rejected rejected && !rejected.records().isEmpty();
        if (rule.rejects() ? isRejected : result instanceof AppendResult.Appended) {
            node.invalidProducers()
                    .add(producer.get(), findings.first(), findings.counts(), isRejected);
        }
    }
}
