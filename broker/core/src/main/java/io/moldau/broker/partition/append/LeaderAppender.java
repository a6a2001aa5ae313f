package io.moldau.broker.partition.append;

import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.broker.replica.ReplicaLogHandle;
import io.moldau.env.Tasks;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.log.batch.BatchLayout;
import io.moldau.metadata.DecidedTransaction;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Appends produced records to a partition that this node leads, and delays each response until the
/// records are committed or flushed, as required. Confined to the partition's shard thread.
public final class LeaderAppender {
    private static final AppendResult TIMED_OUT =
            AppendResult.Rejected.of(
                    Errors.REQUEST_TIMED_OUT,
                    "the records were appended, but the in-sync replicas did not acknowledge them"
                            + " before the timeout");

    private final ReplicaContext context;
    private final Replica replica;
    private final ReplicaLogHandle logHandle;
    private final TransactionAppender transactions;
    private final LinkWriteCheck linkCheck;
    private final DelayedAcks<AppendResult> awaitingCommit;
    private final DelayedAcks<AppendResult> awaitingFlush;
    private final FirstBatchCheck firstBatches;
    private long uncommittedBytes;

    public LeaderAppender(
            ReplicaContext context,
            Replica replica,
            TransactionAppender transactions,
            LinkWriteCheck linkCheck,
            FirstBatchCheck firstBatches) {
        this.linkCheck = linkCheck;
        this.firstBatches = firstBatches;
        this.context = context;
        this.replica = replica;
        this.logHandle = replica.logHandle();
        this.transactions = transactions;
        this.awaitingCommit =
                new DelayedAcks<>(
                        context.shard(),
                        context.clock(),
                        TIMED_OUT,
                        offset -> replica.followersEndOffset() >= offset);
        this.awaitingFlush =
                new DelayedAcks<>(context.shard(), context.clock(), TIMED_OUT, _ -> true);
    }

    /// See `Partition.append`. This node must be the leader.
    public void append(ByteBuffer records, AppendOptions options, Consumer<AppendResult> callback) {
        var result = catchStorageErrors(() -> write(records, options));
        respond(result, options.acksAll(), options.timeoutMs(), callback);
    }

    private AppendResult write(ByteBuffer records, AppendOptions options) {
        var rejection = checkPartition(records, options);
        if (rejection != null) {
            if (isSentAgain(rejection)) {
                awaitRetry(records, options);
            }
            return rejection;
        }
        var result =
                TransactionAppender.isTransactional(records)
                        ? transactions.append(records, options)
                        : writeOutsideTransaction(records, options);
        return result instanceof AppendResult.Appended
                ? result
                : linkCheck.checkUnwritten(records, result);
    }

    /// Returns null if the partition can take the batch now.
    private @Nullable AppendResult checkPartition(ByteBuffer records, AppendOptions options) {
        if (options.acksAll() && replica.view().isUnderMinIsr()) {
            return notEnoughReplicas(Errors.NOT_ENOUGH_REPLICAS);
        }
        if (logHandle.diskSpaceLevel() != DiskSpaceLevel.ENOUGH) {
            return storageFailure(logHandle.diskFullMessage());
        }
        return isAdopting() ? adopting() : linkCheck.check(records);
    }

    private AppendResult writeOutsideTransaction(ByteBuffer records, AppendOptions options) {
        var log = logHandle.log();
        boolean isEmpty = log.logEndOffset() == 0;
        boolean isChecked = (isEmpty || firstBatches.awaitsRetries()) && hasProducer(records);
        var producer = isChecked ? TransactionAppender.producerOf(records) : null;
        if (producer != null && !log.transactions().hasBatchesOf(producer.producerId())) {
            int sequence = TransactionAppender.sequenceOf(records);
            if (firstBatches.requiresRetry(producer, sequence, isEmpty)) {
                // In librdkafka, OUT_OF_ORDER_SEQUENCE_NUMBER is fatal for the oldest batch.
                return AppendResult.Rejected.of(
                        Errors.LEADER_NOT_AVAILABLE,
                        "producer %s is new in the partition, but starts with sequence number %s; retry its oldest batch"
                                .formatted(producer.producerId(), sequence));
            }
        }
        var result = replica.append(records, options.prepared(), AppendMode.CLIENT);
        if (isSentAgain(result) || hasInvalidContent(result, options)) {
            awaitRetry(records, options);
        } else if (producer != null) {
            firstBatches.forget(producer);
        }
        return result;
    }

    /// Keeps the later batches of a producer that is new in the partition behind a rejected one.
    private void awaitRetry(ByteBuffer records, AppendOptions options) {
        if (!hasProducer(records)) {
            return;
        }
        var producer = TransactionAppender.producerOf(records);
        // A rejection does not load the producer state.
        var log = logHandle.isOpen() ? logHandle.log().transactions() : null;
        if (log == null || !log.isLoaded() || !log.hasBatchesOf(producer.producerId())) {
            firstBatches.onRejected(
                    producer,
                    TransactionAppender.sequenceOf(records),
                    options.transactionV2() && TransactionAppender.isTransactional(records));
        }
    }

    /// The batch is not validated yet.
    private static boolean hasProducer(ByteBuffer records) {
        return records.remaining() >= BatchLayout.HEADER_BYTES
                && BatchLayout.producerId(records, records.position()) >= 0;
    }

    /// Returns true if the producer sends the batch again, whole or split.
    private static boolean isSentAgain(AppendResult result) {
        return result instanceof AppendResult.Rejected rejected
                && (rejected.error() == Errors.MESSAGE_TOO_LARGE
                        || rejected.error().exception() instanceof RetriableException);
    }

    /// The producer then gives the batches that are in flight a new epoch and new sequences. If one
    /// were appended with the old ones, its retry would not be recognized as a duplicate.
    private static boolean hasInvalidContent(AppendResult result, AppendOptions options) {
        return result instanceof AppendResult.Rejected
                && options.prepared() != null
                && options.prepared().contentError() != null;
    }

    /// See `Partition.writeMarker`. This node must be the leader.
    public void writeMarker(
            DecidedTransaction decided, int coordinatorEpoch, Consumer<AppendResult> callback) {
        respond(
                catchStorageErrors(() -> write(decided, coordinatorEpoch)),
                true,
                DelayedAcks.NO_TIMEOUT,
                callback);
    }

    private AppendResult write(DecidedTransaction decided, int coordinatorEpoch) {
        if (isAdopting()) {
            return adopting();
        }
        var result = linkCheck.interceptMarker(decided.producer(), coordinatorEpoch);
        return result != null ? result : transactions.writeMarker(decided);
    }

    private void respond(
            AppendResult result, boolean acksAll, int timeoutMs, Consumer<AppendResult> callback) {
        switch (result) {
            case AppendResult.Appended appended ->
                    respond(appended.lastOffset() + 1, acksAll, timeoutMs, result, callback);
            case AppendResult.Duplicate duplicate ->
                    respond(duplicate.lastOffset() + 1, acksAll, timeoutMs, result, callback);
            case AppendResult.Rejected _ -> callback.accept(result);
        }
    }

    @SuppressWarnings("CatchingUnchecked") // An Error also leaves the log state unknown.
    private AppendResult catchStorageErrors(Supplier<AppendResult> append) {
        try {
            return append.get();
        } catch (KafkaStorageException e) {
            return storageFailure(e.getMessage());
        } catch (RuntimeException | Error e) {
            return storageFailure(
                    logHandle.handleAppendFailure(Tasks.asException(e))
                            ? "the write to disk failed (%s); retry the request"
                                    .formatted(e.getMessage())
                            : e.getMessage());
        }
    }

    private void respond(
            long endOffset,
            boolean acksAll,
            int timeoutMs,
            AppendResult result,
            Consumer<AppendResult> callback) {
        if (acksAll ? endOffset <= replica.highWatermark() : !logHandle.awaitsFlush(endOffset)) {
            callback.accept(result);
        } else if (acksAll) {
            awaitingCommit.add(endOffset, timeoutMs, result, callback);
        } else {
            awaitingFlush.add(endOffset, DelayedAcks.NO_TIMEOUT, result, callback);
        }
    }

    /// Counts bytes that were appended by a client or replicated from the leader.
    public void onBytesAppended(int bytes) {
        uncommittedBytes += bytes;
    }

    /// Estimates how many of the uncommitted bytes are below `offset`, in proportion to the number
    /// of records, and subtracts them from the uncommitted bytes.
    ///
    /// @param highWatermark the previous high watermark
    public long commitBytes(long highWatermark, long offset) {
        long uncommittedRecords = logHandle.log().logEndOffset() - highWatermark;
        long committedRecords = offset - highWatermark;
        long bytes =
                committedRecords >= uncommittedRecords
                        ? uncommittedBytes
                        : uncommittedBytes * committedRecords / uncommittedRecords;
        uncommittedBytes -= bytes;
        return bytes;
    }

    /// Completes the appends that waited for the high watermark to reach `offset`.
    public void onCommitted(long offset) {
        awaitingCommit.advance(offset);
    }

    /// Completes the appends that waited for a flush up to [ReplicaLogHandle#ackableEndOffset()].
    public void onFlushed() {
        awaitingFlush.advance(logHandle.ackableEndOffset());
    }

    /// Resets the uncommitted bytes, because a failed log has nothing left to commit.
    public void onLogFailed() {
        uncommittedBytes = 0;
    }

    /// Fails the appends that wait for a commit, because the partition is under min ISR.
    public void failUncommitted() {
        if (!awaitingCommit.isEmpty()) {
            awaitingCommit.failAll(notEnoughReplicas(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND));
        }
    }

    public void failAll(AppendResult errorResult) {
        awaitingCommit.failAll(errorResult);
        awaitingFlush.failAll(errorResult);
    }

    /// After `moldau recover`, the object store may have records at the next offsets of this log.
    private boolean isAdopting() {
        var tier = replica.tier();
        return tier != null && tier.getAdopting();
    }

    private AppendResult adopting() {
        return AppendResult.Rejected.of(
                Errors.NOT_ENOUGH_REPLICAS,
                "%s accepts no writes until it has been compared with the object store after the recovery"
                        .formatted(context.name()));
    }

    private AppendResult notEnoughReplicas(Errors error) {
        var view = replica.view();
        return AppendResult.Rejected.of(
                error,
                "%s has %s in-sync replicas, but the effective min.insync.replicas is %s"
                        .formatted(
                                context.name(), view.image().isr().size(), view.effectiveMinIsr()));
    }

    public static AppendResult storageFailure(String message) {
        return AppendResult.Rejected.of(Errors.KAFKA_STORAGE_ERROR, message);
    }
}
