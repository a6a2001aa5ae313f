package io.moldau.broker.partition.append;

import io.moldau.broker.shard.WorkTime;
import io.moldau.broker.validation.BatchValidation;
import io.moldau.env.Tasks;
import io.moldau.log.AppendResult;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.BatchPolicy;
import io.moldau.log.batch.BatchPreparer;
import io.moldau.log.batch.PreparationCost;
import io.moldau.log.batch.PreparedBatch;
import io.moldau.log.batch.RecordCursor;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One batch of a request on its way to the log. It belongs to the partition's shard, except while
/// a worker runs [#prepare].
public final class PendingAppend {
    private static final Logger LOGGER = LoggerFactory.getLogger(PendingAppend.class);

    /// A worker prepares a batch that would take longer. Passing it there and back costs about a
    /// fifth of this.
    private static final long INLINE_NANOS_MAX = 150_000;

    private static final long APPEND_NANOS = 5_000;

    /// The first append opens the log or creates its files.
    private static final long FIRST_APPEND_NANOS = 250_000;

    /// The result of an unexpected exception. The details are logged.
    private static final AppendResult FAILED =
            AppendResult.Rejected.of(
                    Errors.UNKNOWN_SERVER_ERROR,
                    "the append failed unexpectedly; see the broker log for details");

    private static final AppendResult STOPPED =
            AppendResult.Rejected.of(Errors.NOT_LEADER_OR_FOLLOWER, "the node is shutting down");

    private static final AppendResult NOT_LEADER =
            AppendResult.Rejected.of(
                    Errors.NOT_LEADER_OR_FOLLOWER, "this node is not the leader of the partition");

    /// Receives the result of the append on the shard thread.
    public interface Listener extends Consumer<AppendResult> {
        /// Called on any thread, if the shard has closed before the append.
        void onAbandoned(AppendResult result);

        /// Called when the partition has the batch, which may not have a result yet.
        void onSubmitted();
    }

    private final AppendTarget partition;
    private final ByteBuffer records;
    private final AppendOptions options;
    private final @Nullable BatchValidation validation;
    private final @Nullable WorkTime workTime;
    private final Listener listener;

    /// Null if the partition will not read the batch.
    private @Nullable BatchPolicy policy;

    private PreparationCost cost = PreparationCost.NONE;
    private @Nullable PreparedBatch prepared;
    private boolean exceededShard;
    private boolean hasFailed;

    /// The memory that stays reserved for a worker's result.
    private long heldBytes;

    public PendingAppend(
            AppendTarget partition,
            ByteBuffer records,
            AppendOptions options,
            @Nullable BatchValidation validation,
            @Nullable WorkTime workTime,
            Listener listener) {
        this.partition = partition;
        this.records = records;
        this.options = options;
        this.validation = validation;
        this.workTime = workTime;
        this.listener = listener;
    }

    /// Estimates the cost for the topic's current settings. Discards the result of a worker if they
    /// have changed.
    void estimate() {
        hasFailed |= !Tasks.runSafely(this::updatePolicy, LOGGER, "append failed");
    }

    private void updatePolicy() {
        var current = partition.batchPolicy();
        if (current == null || !current.equals(policy)) {
            policy = current;
            prepared = null;
            cost = current == null ? PreparationCost.NONE : PreparationCost.of(records, current);
        }
    }

    boolean needsWorker() {
        if (!isUnprepared()) {
            return isUnvalidated() && !hasFailed && prepared != null && prepared.hasValidRecords();
        }
        return exceededShard
                || cost.nanos() + validationNanos() > INLINE_NANOS_MAX
                || cost.expectedBytes() > PreparationResources.SHARD_DECODER_BYTES
                || (isUnvalidated() && !validation.checksOnlyIds());
    }

    private boolean isUnvalidated() {
        return validation != null && !validation.isDone();
    }

    /// A batch with more records than its header says is rejected before its validation.
    private long validationNanos() {
        return isUnvalidated() && records.remaining() >= BatchLayout.HEADER_BYTES
                ? BatchValidation.ID_CHECK_NANOS
                        * Math.max(0, BatchLayout.recordCount(records, records.position()))
                : 0;
    }

    private boolean isUnprepared() {
        return prepared == null
                && !hasFailed
                && (cost.nanos() > 0 || (validation != null && policy != null));
    }

    /// Returns the expected time of [#tryAppend].
    long shardNanos() {
        if (needsWorker()) {
            return 0;
        }
        var log = partition.openLog();
        return (log == null || log.segmentCount() == 0 ? FIRST_APPEND_NANOS : APPEND_NANOS)
                + writeNanos()
                + (prepared == null
                        ? cost.nanos() + validationNanos()
                        : prepared.memoryBytes() / 3);
    }

    long writeNanos() {
        return records.remaining() / 3;
    }

    /// Appends the batch, unless a worker must prepare it first. [#estimate()] must have been
    /// called in the same task.
    boolean tryAppend(PreparationResources resources) {
        if (needsWorker()) {
            if (prepared == null) {
                releaseResult(resources);
            }
            return false;
        }
        var _ = partition.shard().spend(shardNanos());
        long startNanos = WorkTime.begin(workTime);
        if (hasFailed || !Tasks.runSafely(() -> append(resources), LOGGER, "append failed")) {
            hasFailed = true;
            listener.accept(FAILED);
        }
        WorkTime.end(workTime, startNanos);
        releaseResult(resources);
        return !needsWorker();
    }

    private void append(PreparationResources resources) {
        if (isUnprepared() && (cost.decompresses() || validation != null)) {
            prepareOnShard(resources);
            exceededShard = prepared == null;
            if (needsWorker()) {
                return;
            }
        }
        if (validation != null) {
            if (prepared == null) {
                // The partition could hold the batch until it has become the leader.
                listener.accept(NOT_LEADER);
                return;
            }
            prepared = prepared.withContentError(validation.error());
        }
        partition.append(records, prepared == null ? options : options.with(prepared), listener);
        listener.onSubmitted();
    }

    private void prepareOnShard(PreparationResources resources) {
        long nowMs = resources.clock().wallMs();
        Consumer<RecordCursor> reader = isUnvalidated() ? validation::runOnShard : null;
        if (!cost.decompresses()) {
            prepared = BatchPreparer.prepare(records, policy, nowMs, null, reader);
            return;
        }
        var decoder = resources.shardDecoders().take(cost.expectedBytes());
        if (decoder != null) {
            try {
                prepared =
                        BatchPreparer.tryPrepare(
                                records, policy, nowMs, decoder, INLINE_NANOS_MAX, reader);
            } finally {
                resources.shardDecoders().giveBack(decoder);
            }
        }
    }

    /// Returns the memory that [#prepare] needs. It lowers a zstd level that would need more than
    /// the limit.
    long workerBytes(PreparationResources resources) {
        long limitBytes = resources.memory().limitBytes();
        long bytes =
                cost.decodeBytes()
                        + (prepared == null ? cost.encodeBytes() : 0)
                        + (isUnvalidated() ? validation.memoryBytes() : 0);
        return cost.decodeBytes() > limitBytes ? 0 : Math.min(limitBytes, bytes);
    }

    /// Runs on a worker.
    void prepare(PreparationResources resources) {
        long startNanos = WorkTime.begin(workTime);
        hasFailed = !Tasks.runSafely(() -> prepareOnWorker(resources), LOGGER, "append failed");
        WorkTime.end(workTime, startNanos);
    }

    /// Runs `task` on any thread, once the shard can continue after [#prepare].
    void afterWorker(Runnable task) {
        if (validation == null) {
            task.run();
        } else {
            validation.afterTurn(task);
        }
    }

    private void prepareOnWorker(PreparationResources resources) {
        long limitBytes = resources.memory().limitBytes();
        if (cost.decodeBytes() > limitBytes) {
            var reason =
                    "decompressing the batch needs up to %s bytes of memory, but the node has %s bytes for decompression: use smaller batches or a lower compression level, or give the node more memory"
                            .formatted(cost.decodeBytes(), limitBytes);
            prepared = BatchPreparer.reject(records, policy, reason);
            return;
        }
        var turn = isUnvalidated() ? validation.newTurn(limitBytes - cost.decodeBytes()) : null;
        var decoders = resources.workerDecoders();
        var decoder = cost.decompresses() ? decoders.take(cost.expectedBytes()) : null;
        try {
            if (prepared != null) {
                try (var cursor = RecordCursor.open(records, decoder)) {
                    turn.accept(cursor);
                }
                return;
            }
            prepared =
                    BatchPreparer.prepare(
                                    records,
                                    policy.within(limitBytes),
                                    resources.clock().wallMs(),
                                    decoder,
                                    turn)
                            .asFor(policy);
        } finally {
            decoders.giveBack(decoder);
        }
        heldBytes = prepared.memoryBytes();
        resources.memory().reserve(heldBytes);
    }

    /// Fails the append because the shard has closed.
    public void abandon() {
        listener.onAbandoned(STOPPED);
    }

    void releaseResult(PreparationResources resources) {
        if (heldBytes > 0) {
            long bytes = heldBytes;
            heldBytes = 0;
            resources.workers().release(bytes);
        }
    }
}
