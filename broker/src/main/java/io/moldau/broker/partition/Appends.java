package io.moldau.broker.partition;

import io.moldau.broker.disk.Room;
import io.moldau.broker.replica.LogKeeper;
import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.env.Tasks;
import io.moldau.log.AppendMode;
import io.moldau.log.AppendResult;
import io.moldau.metadata.DecidedTransaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;

/// Appends produced records to a partition that this node leads, and delays each response until the
/// records are committed or flushed, as required. Confined to the partition's shard thread.
final class Appends {
    private static final AppendResult TIMED_OUT =
            refused(
                    Errors.REQUEST_TIMED_OUT,
                    "the records were appended, but the in-sync replicas did not acknowledge them before the timeout");

    private final ReplicaContext context;
    private final Replica replica;
    private final LogKeeper keeper;
    private final Transactions transactions;
    private final AckQueue<AppendResult> committing;
    private final AckQueue<AppendResult> flushing;
    private long uncommittedBytes;

    Appends(ReplicaContext context, Replica replica, Transactions transactions) {
        this.context = context;
        this.replica = replica;
        this.keeper = replica.keeper();
        this.transactions = transactions;
        this.committing = new AckQueue<>(context.shard(), context.clock(), TIMED_OUT);
        this.flushing = new AckQueue<>(context.shard(), context.clock(), TIMED_OUT);
    }

    /// See [Partition#append]. This node must be the leader.
    void append(ByteBuffer records, AppendOptions options, Consumer<AppendResult> reply) {
        if (options.acksAll() && replica.view().isUnderMinIsr()) {
            reply.accept(tooFewReplicas(Errors.NOT_ENOUGH_REPLICAS));
            return;
        }
        if (keeper.room() != Room.ENOUGH) {
            reply.accept(storageFailure(keeper.fullSentence()));
            return;
        }
        var result =
                guarded(() ->
                        Transactions.isTransactional(records)
                                ? transactions.append(records, options.transactionV2())
                                : replica.append(records, AppendMode.CLIENT));
        answer(result, options.acksAll(), options.timeoutMs(), reply);
    }

    /// See [Partition#mark]. This node must be the leader.
    void mark(DecidedTransaction decided, Consumer<AppendResult> reply) {
        answer(guarded(() -> transactions.mark(decided)), true, AckQueue.NO_TIMEOUT, reply);
    }

    private void answer(
            AppendResult result, boolean all, int timeoutMs, Consumer<AppendResult> reply) {
        switch (result) {
            case AppendResult.Appended appended ->
                    answer(appended.lastOffset() + 1, all, timeoutMs, result, reply);
            case AppendResult.Duplicate copy ->
                    answer(copy.lastOffset() + 1, all, timeoutMs, result, reply);
            case AppendResult.Refused _ -> reply.accept(result);
        }
    }

    @SuppressWarnings("CatchingUnchecked") // An Error also leaves the log state unknown.
    private AppendResult guarded(Supplier<AppendResult> append) {
        try {
            return append.get();
        } catch (KafkaStorageException e) {
            return storageFailure(e.getMessage());
        } catch (RuntimeException | Error e) {
            return storageFailure(
                    keeper.survives(Tasks.asException(e))
                            ? "the write to disk failed (%s); retry the request".formatted(e.getMessage())
                            : e.getMessage());
        }
    }

    private void answer(
            long endOffset,
            boolean all,
            int timeoutMs,
            AppendResult result,
            Consumer<AppendResult> reply) {
        if (endOffset <= (all ? replica.highWatermark() : keeper.promisedEnd())) {
            reply.accept(result);
        } else if (all) {
            committing.add(endOffset, timeoutMs, result, reply);
        } else {
            flushing.add(endOffset, AckQueue.NO_TIMEOUT, result, reply);
        }
    }

    /// Counts bytes that were appended by a client or replicated from the leader.
    void onBytesAppended(int bytes) {
        uncommittedBytes += bytes;
    }

    /// Estimates how many of the uncommitted bytes are below `offset`, in proportion to the number
    /// of records, and subtracts them from the uncommitted bytes.
    ///
    /// @param highWatermark the previous high watermark
    long commitBytes(long highWatermark, long offset) {
        long records = keeper.log().logEndOffset() - highWatermark;
        long passed = offset - highWatermark;
        long bytes = passed >= records ? uncommittedBytes : uncommittedBytes * passed / records;
        uncommittedBytes -= bytes;
        return bytes;
    }

    /// Completes the appends that waited for the high watermark to reach `offset`.
    void onCommitted(long offset) {
        committing.advance(offset);
    }

    /// Completes the appends that waited for a flush up to [LogKeeper#promisedEnd()].
    void onFlushed() {
        flushing.advance(keeper.promisedEnd());
    }

    /// Resets the uncommitted bytes, because a failed log has nothing left to commit.
    void onLogFailed() {
        uncommittedBytes = 0;
    }

    /// Fails the appends that wait for a commit, because the partition is under min ISR.
    void refuseUncommitted() {
        if (!committing.isEmpty()) {
            committing.refuseAll(tooFewReplicas(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND));
        }
    }

    void refuseAll(AppendResult refusal) {
        committing.refuseAll(refusal);
        flushing.refuseAll(refusal);
    }

    private AppendResult tooFewReplicas(Errors error) {
        var now = replica.view();
        return refused(
                error,
                "%s has %s in-sync replicas, but the effective min.insync.replicas is %s"
                        .formatted(
                                context.name(), now.image().isr().size(), now.effectiveMinIsr()));
    }

    static AppendResult storageFailure(String message) {
        return refused(Errors.KAFKA_STORAGE_ERROR, message);
    }

    static AppendResult refused(Errors error, String message) {
        return new AppendResult.Refused(error, message, List.of());
    }
}
