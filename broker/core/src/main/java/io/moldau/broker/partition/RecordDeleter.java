package io.moldau.broker.partition;

import io.moldau.broker.partition.append.DelayedAcks;
import io.moldau.broker.partition.append.LinkWriteCheck;
import io.moldau.broker.partition.append.PendingCut;
import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.env.Tasks;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.TieredLog;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles DeleteRecords for one partition (KIP-107). The response is delayed until every replica
/// that can be elected has advanced its log start offset, so that no deleted record reappears under
/// the next leader. In a tiered topic, the quorum commits the new start offset first. Confined to
/// the partition's shard thread.
public final class RecordDeleter {
    private static final Logger LOGGER = LoggerFactory.getLogger(RecordDeleter.class);
    private static final long UP_TO_HIGH_WATERMARK = -1;

    private final ReplicaContext context;
    private final Replica replica;
    private final PartitionTier tier;
    private final LinkWriteCheck linkCheck;
    private final PendingCut pendingCut;
    private final DelayedAcks<RecordDeletionResult> delayed;
    private boolean isFollowingSource;

    RecordDeleter(
            ReplicaContext context,
            Replica replica,
            LinkWriteCheck linkCheck,
            PartitionTier tier,
            PendingCut pendingCut) {
        this.pendingCut = pendingCut;
        this.context = context;
        this.tier = tier;
        this.linkCheck = linkCheck;
        this.replica = replica;
        this.delayed =
                new DelayedAcks<>(
                        context.shard(),
                        context.clock(),
                        RecordDeletionResult.TIMED_OUT,
                        offset -> replica.followersLowWatermark() >= offset);
    }

    /// Deletes the records below `offset`, or below the high watermark if `offset` is -1. Calls
    /// `callback` once the low watermark has reached the new log start offset. Must run on the
    /// shard thread.
    public void delete(long offset, int timeoutMs, Consumer<RecordDeletionResult> callback) {
        pendingCut.run();
        var state = tier.state();
        var rejection = linkCheck.checkChange();
        if (rejection != null) {
            callback.accept(RecordDeletionResult.failed(rejection.error()));
        } else if (state == null || !replica.isLeader()) {
            respond(deleteLocally(offset), timeoutMs, callback);
        } else {
            deleteTiered(state, offset, timeoutMs, callback);
        }
    }

    private void deleteTiered(
            TieredLog state, long offset, int timeoutMs, Consumer<RecordDeletionResult> callback) {
        long highWatermark;
        try {
            highWatermark = replica.highWatermark();
        } catch (KafkaStorageException _) {
            callback.accept(RecordDeletionResult.failed(Errors.KAFKA_STORAGE_ERROR));
            return;
        }
        long target = offset == UP_TO_HIGH_WATERMARK ? highWatermark : offset;
        if (target < 0 || target > highWatermark) {
            callback.accept(RecordDeletionResult.failed(Errors.OFFSET_OUT_OF_RANGE));
            return;
        }
        // The response reports the start offset, and followers delete only up to the committed one.
        long start = TieredLogs.startOffset(state, replica.logHandle().logStartOffset());
        var moved =
                tier.moveStart(state, Math.max(target, start))
                        .handle((_, failure) ->
                                failure == null ? Errors.NONE : PartitionTier.errorOf(failure));
        var timer =
                context.shard()
                        .schedule(
                                Math.max(DelayedAcks.OWN_STEP_TIMEOUT_MS_MIN, timeoutMs),
                                () -> moved.complete(Errors.REQUEST_TIMED_OUT));
        var _ =
                moved.thenAccept(error ->
                        context.shard()
                                .offer(() -> {
                                    timer.cancel();
                                    respond(
                                            error == Errors.NONE
                                                    ? deleteLocally(target)
                                                    : RecordDeletionResult.failed(error),
                                            timeoutMs,
                                            callback);
                                }));
    }

    /// Deletes the committed records below the start offset of a link's source, without a response.
    void followSourceStart(long offset) {
        var state = tier.state();
        if (state == null) {
            var _ = deleteLocally(offset);
        } else if (!isFollowingSource) {
            isFollowingSource = true;
            var _ =
                    tier.moveStart(state, offset)
                            .whenComplete((_, _) ->
                                    context.shard().offer(() -> isFollowingSource = false));
        }
    }

    /// Deletes the local records below the start offset that the quorum has committed.
    void followTieredStart() {
        var state = tier.state();
        if (state != null && replica.isLeader()) {
            long target = Math.min(state.getStartOffset(), replica.highWatermark());
            if (target > replica.logHandle().logStartOffset()) {
                var _ = deleteLocally(target);
            }
        }
    }

    private void respond(
            RecordDeletionResult result, int timeoutMs, Consumer<RecordDeletionResult> callback) {
        if (result.error() != Errors.NONE || replica.lowWatermark() >= result.logStartOffset()) {
            callback.accept(result);
        } else {
            delayed.add(result.logStartOffset(), timeoutMs, result, callback);
        }
    }

    @SuppressWarnings("CatchingUnchecked") // An Error also leaves the log state unknown.
    private RecordDeletionResult deleteLocally(long offset) {
        if (!replica.isLeader()) {
            return RecordDeletionResult.failed(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        try {
            long highWatermark = replica.highWatermark();
            long target = offset == UP_TO_HIGH_WATERMARK ? highWatermark : offset;
            if (target < 0 || target > highWatermark) {
                return RecordDeletionResult.failed(Errors.OFFSET_OUT_OF_RANGE);
            }
            var log = replica.logHandle().log();
            log.advanceLogStart(target);
            replica.onLogStartAdvanced();
            return new RecordDeletionResult(tier.startOffset(log), Errors.NONE);
        } catch (KafkaStorageException e) {
            LOGGER.atDebug()
                    .addKeyValue("partition", replica)
                    .setCause(e)
                    .log("record deletion failed");
            return RecordDeletionResult.failed(Errors.KAFKA_STORAGE_ERROR);
        } catch (RuntimeException | Error e) {
            replica.logHandle().fail(Tasks.asException(e));
            return RecordDeletionResult.failed(Errors.KAFKA_STORAGE_ERROR);
        }
    }

    /// Rechecks the low watermark after a follower has advanced its log start offset or has left
    /// the ISR or ELR.
    void onFollowersChanged() {
        if (!delayed.isEmpty()) {
            delayed.advance(replica.lowWatermark());
        }
    }

    /// Fails all delayed deletions, because this node can no longer confirm them.
    void failAll(Errors error) {
        delayed.failAll(RecordDeletionResult.failed(error));
    }
}
