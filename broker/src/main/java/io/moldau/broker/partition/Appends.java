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

/// What producers send to the partition that this node leads, and what they wait for before they
/// are answered: that records are committed, or flushed. Belongs to the partition's shard.
final class Appends {
    private static final AppendResult TIMED_OUT =
            refused(
                    Errors.REQUEST_TIMED_OUT,
                    "the records were appended, and not in time by enough replicas");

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

    /// See [Partition#append]; this node leads.
    void append(ByteBuffer records, boolean all, int timeoutMs, Consumer<AppendResult> reply) {
        if (all && replica.view().isUnderMinIsr()) {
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
                                ? transactions.append(records)
                                : replica.append(records, AppendMode.CLIENT));
        answer(result, all, timeoutMs, reply);
    }

    /// See [Partition#mark]; this node leads.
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

    @SuppressWarnings("CatchingUnchecked") // An error leaves the log as much in doubt.
    private AppendResult guarded(Supplier<AppendResult> append) {
        try {
            return append.get();
        } catch (KafkaStorageException e) {
            return storageFailure(e.getMessage());
        } catch (RuntimeException | Error e) {
            return storageFailure(
                    keeper.survives(Tasks.asException(e))
                            ? "the disk refused (%s): try again".formatted(e.getMessage())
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

    /// From a client or another node.
    void onBytesAppended(int bytes) {
        uncommittedBytes += bytes;
    }

    /// What of the uncommitted bytes lies below `offset`, by the share of its records; they are
    /// uncommitted no longer.
    ///
    /// @param highWatermark up to where records were committed before
    long commitBytes(long highWatermark, long offset) {
        long records = keeper.log().logEndOffset() - highWatermark;
        long passed = offset - highWatermark;
        long bytes = passed >= records ? uncommittedBytes : uncommittedBytes * passed / records;
        uncommittedBytes -= bytes;
        return bytes;
    }

    /// Records below `offset` are committed.
    void onCommitted(long offset) {
        committing.advance(offset);
    }

    /// Records below [LogKeeper#promisedEnd()] became durable.
    void onFlushed() {
        flushing.advance(keeper.promisedEnd());
    }

    /// Nothing is left that could be committed.
    void onLogFailed() {
        uncommittedBytes = 0;
    }

    /// Too few replicas are in sync for what was appended and is not committed.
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
                "%s has %s replicas in sync, the effective min.insync.replicas is %s"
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
