package io.moldau.broker.admin.records;

import io.moldau.broker.admin.route.ApiException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The records of one request for one partition. They are sent in order, one batch at a time, and a
/// failure ends all that remain. The stored records are therefore the first ones.
@NullMarked
final class PartitionBatches {
    /// Below the default of `max.message.bytes`.
    private static final int BATCH_BYTES_MAX = 1_000_000;

    private final int partition;
    private final List<OutgoingRecord> records = new ArrayList<>();

    /// The index of the first record without a result.
    private int next;

    /// The number of records in the current batch; 0 between batches.
    private int count;

    private int batchBytes;
    private int batchBytesMax = BATCH_BYTES_MAX;

    /// Whether an attempt may have stored the current batch. Only the same batch, with the same
    /// sequence numbers, may then be sent.
    private boolean mayBeStored;

    private boolean hasRestarted;
    private @Nullable String lastProblem;

    PartitionBatches(int partition) {
        this.partition = partition;
    }

    int partition() {
        return partition;
    }

    void add(OutgoingRecord record) {
        records.add(record);
    }

    boolean isDone() {
        return next == records.size();
    }

    /// Whether the current batch has failed, and is to be sent again.
    boolean awaitsRetry() {
        return count > 0;
    }

    /// Returns a new buffer for each attempt, because a leader writes into it.
    MemoryRecords encode(long producerId, ProducerIdentity.Sequence sequence) {
        if (count == 0) {
            selectBatch();
        }
        try (var batch =
                MemoryRecords.builder(
                        ByteBuffer.allocate(batchBytes),
                        RecordBatch.CURRENT_MAGIC_VALUE,
                        Compression.NONE,
                        TimestampType.CREATE_TIME,
                        0,
                        RecordBatch.NO_TIMESTAMP,
                        producerId,
                        sequence.epoch(),
                        sequence.next())) {
            for (int i = 0; i < count; i++) {
                batch.append(records.get(next + i).content());
            }
            return batch.build();
        }
    }

    private void selectBatch() {
        long firstTimestampMs = records.get(next).content().timestamp();
        batchBytes = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
        while (next + count < records.size()) {
            SimpleRecord record = records.get(next + count).content();
            int bytes =
                    DefaultRecord.sizeInBytes(
                            count,
                            record.timestamp() - firstTimestampMs,
                            record.key(),
                            record.value(),
                            record.headers());
            if (count > 0 && batchBytes + bytes > batchBytesMax) {
                return;
            }
            batchBytes += bytes;
            count++;
        }
    }

    void onResponse(PartitionProduceResponse response, ProducerIdentity.Sequence sequence) {
        var error = Errors.forCode(response.errorCode());
        var message = Objects.requireNonNullElse(response.errorMessage(), error.message());
        switch (error) {
            case NONE -> onStored(response, sequence);
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> onTooLarge();
            // The partition has lost the producer's earlier batches, as after an unclean election.
            case OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID, INVALID_PRODUCER_EPOCH -> {
                if (mayBeStored || hasRestarted) {
                    lastProblem = message;
                    giveUp();
                } else {
                    hasRestarted = true;
                }
                sequence.restart();
            }
            // A leader returns these before it appends.
            case LEADER_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS -> onNotSent(message);
            default -> {
                if (error.exception() instanceof RetriableException) {
                    onUnknownResult(message);
                } else {
                    mayBeStored |= error == Errors.UNKNOWN_SERVER_ERROR;
                    onRejected(response, error, message);
                }
            }
        }
    }

    private void onStored(PartitionProduceResponse response, ProducerIdentity.Sequence sequence) {
        for (int i = 0; i < count; i++) {
            records.get(next + i)
                    .onStored(partition, response.baseOffset() + i, response.logAppendTimeMs());
        }
        sequence.advance(count);
        next += count;
        count = 0;
        mayBeStored = false;
        lastProblem = null;
    }

    private void onTooLarge() {
        if (mayBeStored) {
            giveUp();
        } else if (count == 1) {
            var record = records.get(next);
            fail(Errors.MESSAGE_TOO_LARGE, followsRejection());
            record.onRejected(
                    ApiException.of(
                            Errors.MESSAGE_TOO_LARGE,
                            "The record exceeds max.message.bytes of the topic. Raise that setting, or send a smaller record."));
        } else {
            batchBytesMax = batchBytes / 2;
            count = 0;
        }
    }

    private void onRejected(PartitionProduceResponse response, Errors error, String message) {
        int first = next;
        fail(error, response.recordErrors().isEmpty() ? message : followsRejection());
        for (var invalid : response.recordErrors()) {
            records.get(first + invalid.batchIndex())
                    .onRejected(ApiException.of(error, invalid.batchIndexErrorMessage()));
        }
    }

    private String followsRejection() {
        return "Partition %s has rejected another record of the request, so this one must be sent again."
                .formatted(partition);
    }

    void onNotSent(String problem) {
        lastProblem = problem;
    }

    void onUnknownResult(String problem) {
        lastProblem = problem;
        mayBeStored = true;
    }

    /// Fails the remaining records with an error that the client should retry.
    void giveUp() {
        fail(
                Errors.REQUEST_TIMED_OUT,
                "Partition %s has not confirmed the record (%s)."
                        .formatted(
                                partition,
                                Objects.requireNonNullElse(lastProblem, "the time is up")
                                        .replaceFirst("\\.$", "")));
    }

    /// Fails the remaining records.
    void fail(Errors error, String message) {
        var sentence = message.endsWith(".") ? message : message + ".";
        var failure = ApiException.of(error, sentence + " It is not stored.");
        var ofBatch =
                mayBeStored ? ApiException.of(error, sentence + " It may be stored.") : failure;
        for (int i = next; i < records.size(); i++) {
            records.get(i).onFailed(i < next + count ? ofBatch : failure);
        }
        next = records.size();
    }

    /// Whether the partition may have sequence numbers that the producer has not counted.
    boolean hasUnknownResult() {
        return mayBeStored;
    }
}
