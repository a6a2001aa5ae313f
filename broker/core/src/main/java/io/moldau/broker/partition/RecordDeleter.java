package io.moldau.broker.partition;

import io.moldau.broker.replica.Replica;
import io.moldau.broker.replica.ReplicaContext;
import io.moldau.env.Tasks;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles DeleteRecords for one partition (KIP-107). The response is delayed until every replica
/// in the ISR or ELR has advanced its log start offset, so that no deleted record reappears under
/// the next leader. Confined to the partition's shard thread.
public final class RecordDeleter {
    private static final Logger LOGGER = LoggerFactory.getLogger(RecordDeleter.class);
    private static final long UP_TO_HIGH_WATERMARK = -1;

    private final Replica replica;
    private final LinkWriteCheck linkCheck;
    private final DelayedAcks<RecordDeletionResult> delayed;

    RecordDeleter(ReplicaContext context, Replica replica, LinkWriteCheck linkCheck) {
        this.linkCheck = linkCheck;
        this.replica = replica;
        this.delayed =
                new DelayedAcks<>(
                        context.shard(),
                        context.clock(),
                        RecordDeletionResult.failed(Errors.REQUEST_TIMED_OUT));
    }

    /// Deletes the records below `offset`, or below the high watermark if `offset` is -1. Calls
    /// `callback` once the low watermark has reached the new log start offset. Must run on the
    /// shard thread.
    public void delete(long offset, int timeoutMs, Consumer<RecordDeletionResult> callback) {
        var result =
                linkCheck.isCopy()
                        ? RecordDeletionResult.failed(Errors.POLICY_VIOLATION)
                        : deleteLocally(offset);
        if (result.error() != Errors.NONE || replica.lowWatermark() >= result.logStartOffset()) {
            callback.accept(result);
        } else {
            delayed.add(result.logStartOffset(), timeoutMs, result, callback);
        }
    }

    @SuppressWarnings("CatchingUnchecked") // An Error also leaves the log state unknown.
    RecordDeletionResult deleteLocally(long offset) {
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
            return new RecordDeletionResult(log.logStartOffset(), Errors.NONE);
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
