package io.moldau.broker.partition.append;

import static java.util.Objects.requireNonNull;

import io.moldau.env.Clock;
import io.moldau.log.AppendResult;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.metadata.ProducerEpoch;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Keeps the second batch of an idempotent producer from becoming its first: in an empty log, and
/// in any log after the first batch has been rejected. If it did, the retry of the first batch
/// would be out of order for ever. Confined to the partition's shard thread.
///
/// A producer that has written to a deleted topic of the same name also starts above sequence 0,
/// and `OUT_OF_ORDER_SEQUENCE_NUMBER` is fatal for its oldest batch in librdkafka. So the error is
/// one that every client retries. Clients retry their oldest batch first, which tells the two
/// apart.
@NullMarked
final class FirstBatchCheck {
    /// A producer that has not retried within the longest default `delivery.timeout.ms` has left.
    static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

    /// Further producers may start anywhere.
    private static final int PRODUCERS_MAX = 64;

    /// By producer id. Null while there are none, as in most partitions.
    private @Nullable Map<Long, Attempt> attempts;

    private final Clock clock;
    private long rejectedNanos;

    /// The latest series of a producer's batches with rising sequences. Each series replaces the
    /// previous one, which may have been a late request for a batch that the producer never
    /// retries.
    private record Attempt(short epoch, int oldest, int newest) {
        Attempt then(int sequence) {
            return new Attempt(epoch, sequence > newest ? oldest : sequence, sequence);
        }
    }

    FirstBatchCheck(Clock clock) {
        this.clock = clock;
    }

    /// Notes a batch that was rejected for a reason other than [#check]. If the producer sends it
    /// again, whole or split, a later batch is not its oldest.
    void onRejected(ByteBuffer records, Errors error) {
        boolean isSentAgain =
                error == Errors.MESSAGE_TOO_LARGE
                        || error.exception() instanceof RetriableException;
        if (!isSentAgain
                || records.remaining() < BatchLayout.HEADER_BYTES
                || TransactionAppender.isTransactional(records)) {
            return;
        }
        var producer = TransactionAppender.producerOf(records);
        int sequence = TransactionAppender.sequenceOf(records);
        var attempt = attemptOf(producer);
        if (attempt != null) {
            requireNonNull(attempts).put(producer.producerId(), attempt.then(sequence));
        } else if (producer.producerId() >= 0 && sequence == 0 && begin(producer, sequence)) {
            rejectedNanos = clock.monotonicNanos();
        }
    }

    /// Returns false if there is no room for the producer.
    private boolean begin(ProducerEpoch producer, int sequence) {
        attempts = attempts == null ? new HashMap<>() : attempts;
        if (attempts.size() >= PRODUCERS_MAX) {
            return false;
        }
        attempts.merge(
                producer.producerId(),
                new Attempt(producer.epoch(), sequence, sequence),
                (known, next) -> next.epoch() > known.epoch() ? next : known);
        return true;
    }

    /// Returns null if the batch, which is not validated yet, may be passed to the log.
    AppendResult.@Nullable Rejected check(ByteBuffer records, PartitionLog log) {
        if ((log.logEndOffset() > 0 && attempts == null)
                || records.remaining() < BatchLayout.HEADER_BYTES) {
            return null;
        }
        if (log.logEndOffset() > 0 && clock.monotonicNanos() - rejectedNanos > RETRY_NANOS_MAX) {
            attempts = null;
            return null;
        }
        var producer = TransactionAppender.producerOf(records);
        int sequence = TransactionAppender.sequenceOf(records);
        if (producer.producerId() < 0 || sequence < 0) {
            return null;
        }
        var attempt = attemptOf(producer);
        if (sequence == 0
                || (attempt != null && sequence == attempt.oldest())
                || log.transactions().hasBatchesOf(producer.producerId())) {
            forget(producer);
            return null;
        }
        if (attempt != null) {
            requireNonNull(attempts).put(producer.producerId(), attempt.then(sequence));
        } else if (log.logEndOffset() > 0 || !begin(producer, sequence)) {
            return null;
        }
        rejectedNanos = clock.monotonicNanos();
        return AppendResult.Rejected.of(
                Errors.LEADER_NOT_AVAILABLE,
                "producer %s is new in the partition, but starts with sequence number %s; retry its oldest batch"
                        .formatted(producer.producerId(), sequence));
    }

    private @Nullable Attempt attemptOf(ProducerEpoch producer) {
        var attempt = attempts == null ? null : attempts.get(producer.producerId());
        return attempt != null && attempt.epoch() == producer.epoch() ? attempt : null;
    }

    private void forget(ProducerEpoch producer) {
        if (attempts != null) {
            attempts.remove(producer.producerId());
            attempts = attempts.isEmpty() ? null : attempts;
        }
    }
}
