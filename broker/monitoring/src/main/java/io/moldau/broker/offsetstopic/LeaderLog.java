package io.moldau.broker.offsetstopic;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.replica.BackgroundReads;
import io.moldau.env.Tasks;
import io.moldau.log.AppendResult;
import io.moldau.log.PartitionLog;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Blocking access to the log of a partition that this node leads, from outside its shard.
///
/// The methods throw [NotLeaderOrFollowerException] if the leadership or the log has changed, and
/// another exception if the log is unusable.
final class LeaderLog {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderLog.class);

    /// Limits the time for which one read or append occupies the shard.
    static final int CHUNK_BYTES = 256 * 1024;

    private static final int TIMEOUT_MS = 5_000;
    private static final AppendOptions LEADER_ONLY = new AppendOptions(false, TIMEOUT_MS, false);

    /// @param isContinued whether the log has only grown since the previous state
    /// @param isCommitted whether the in-sync replicas have all records
    record State(
            int leaderEpoch,
            long startOffset,
            long endOffset,
            boolean isContinued,
            boolean isCommitted,
            int batchBytesMax) {}

    record Chunk(MemoryRecords records, long nextOffset) {}

    private final Partition partition;
    private final BooleanSupplier isClosed;

    LeaderLog(Partition partition, BooleanSupplier isClosed) {
        this.partition = partition;
        this.isClosed = isClosed;
    }

    State state(@Nullable State previous) {
        return onShard(
                null,
                () -> {
                    var replica = partition.replica();

                    var log = partition.log();
                    if (replica.logHandle().corruption() != null
                            && !partition.query(this::discardRecords, false)) {
                        throw new KafkaStorageException(
                                "the log is corrupt and cannot be discarded yet");
                    }
                    return new State(
                            replica.leaderEpoch(),
                            log.logStartOffset(),
                            log.logEndOffset(),
                            previous != null && continues(previous),
                            partition.highWatermark() == log.logEndOffset(),
                            Math.min(log.config().maxMessageBytes(), log.config().segmentBytes()));
                });
    }

    /// Returns true if the in-sync replicas have all records, including those after `state`.
    boolean isCommitted(State state) {
        return onShard(state, () -> partition.highWatermark() == partition.log().logEndOffset());
    }

    private boolean continues(State state) {
        return partition.replica().hasLedSince(state.leaderEpoch())
                && partition.log().logStartOffset() == state.startOffset()
                && partition.log().logEndOffset() >= state.endOffset();
    }

    /// Reads whole batches with valid checksums, from `offset` on.
    Chunk read(State state, long offset) {
        var loaded = new CompletableFuture<Boolean>();
        var handle = partition.replica().logHandle();
        if (onShard(
                state,
                () ->
                        BackgroundReads.prefetch(
                                handle, offset, CHUNK_BYTES, 1, () -> loaded.complete(true)))) {
            var _ = await(loaded);
        }
        var chunk = onShard(state, () -> partition.query(log -> copy(log, offset), null));
        if (chunk == null || !isValid(chunk.records())) {
            var _ =
                    onShard(
                            state,
                            () -> partition.query(log -> reportCorruption(log, offset), false));
            throw new KafkaStorageException(
                    "the records at offset %s are unreadable".formatted(offset));
        }
        return chunk;
    }

    private static Chunk copy(PartitionLog log, long offset) {
        var batches = log.readWhole(offset, CHUNK_BYTES);
        if (batches == null) {
            return new Chunk(MemoryRecords.EMPTY, log.logEndOffset());
        }
        try {
            var bytes = ByteBuffer.allocate(batches.sizeBytes());
            batches.slice().readFully(bytes);
            return new Chunk(MemoryRecords.readableRecords(bytes.flip()), batches.nextOffset());
        } finally {
            batches.slice().release();
        }
    }

    private static boolean isValid(MemoryRecords records) {
        try {
            records.batches().forEach(RecordBatch::ensureValid);
            return records.validBytes() == records.sizeInBytes();
        } catch (KafkaException _) {
            return false;
        }
    }

    /// The report makes this replica resign if another one can lead.
    private boolean reportCorruption(PartitionLog log, long offset) {
        var corruption = log.findCorruptionNear(offset, 2 * CHUNK_BYTES);
        if (corruption != null) {
            partition.onCorruption(corruption);
        }
        return corruption != null;
    }

    /// A replica that leads despite corruption has the last copy. No reader would get past the
    /// corrupt batch, and all records can be written again.
    ///
    /// The active segment is deleted too, because compaction reads whole segments.
    private boolean discardRecords(PartitionLog log) {
        long offset = log.logEndOffset();
        if (partition.highWatermark() < offset || partition.replica().view().isUnderMinIsr()) {
            return false;
        }
        LOGGER.atWarn()
                .addKeyValue("partition", partition.name())
                .addKeyValue("offset", offset)
                .log("discarding a corrupt copy of the committed offsets to write it again");
        log.roll();
        log.advanceLogStart(offset);
        partition.replica().onLogStartAdvanced();
        partition.replica().logHandle().onRepaired();
        return true;
    }

    /// Appends one batch, and does not wait for the followers.
    void append(State state, MemoryRecords batch) {
        var result = new CompletableFuture<AppendResult>();
        var pending =
                onShard(
                        state,
                        () -> {
                            if (partition.replica().view().isUnderMinIsr()) {
                                throw new NotEnoughReplicasException(
                                        "the partition has fewer in-sync replicas than min.insync.replicas");
                            }
                            partition.append(batch.buffer(), LEADER_ONLY, result::complete);
                            return result;
                        });
        var outcome = await(pending);
        if (outcome instanceof AppendResult.Appended appended) {
            partition
                    .traffic()
                    .appended(
                            appended.lastOffset() - appended.baseOffset() + 1,
                            appended.sizeBytes());
        } else if (outcome instanceof AppendResult.Rejected(var error, var message, _)) {
            throw error.exception(message);
        }
    }

    /// @param expected the state that the log must continue, if any
    private <T extends @Nullable Object> T onShard(@Nullable State expected, Supplier<T> task) {
        if (isClosed.getAsBoolean()) {
            throw new NotLeaderOrFollowerException("the node is stopping");
        }
        if (partition.shard().isBlocked() || partition.awaitsRecovery()) {
            throw new KafkaStorageException("the log is waiting for its disk or its recovery");
        }
        Supplier<T> checked =
                () -> {
                    if (!partition.replica().isLeader()
                            || (expected != null && !continues(expected))) {
                        throw new NotLeaderOrFollowerException("the leader or the log has changed");
                    }
                    return task.get();
                };
        return await(CompletableFuture.supplyAsync(checked, partition.shard()));
    }

    private static <T extends @Nullable Object> T await(CompletableFuture<T> result) {
        try {
            return result.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw Tasks.asException(e.getCause());
        } catch (TimeoutException e) {
            throw new KafkaStorageException(
                    "the log did not respond within %s ms".formatted(TIMEOUT_MS), e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
