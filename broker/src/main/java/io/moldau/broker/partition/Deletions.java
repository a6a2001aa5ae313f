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
public final class Deletions {
    private static final Logger LOGGER = LoggerFactory.getLogger(Deletions.class);
    private static final long UP_TO_HIGH_WATERMARK = -1;

    private final Replica replica;
    private final AckQueue<DeletedUpTo> waiting;

    Deletions(ReplicaContext context, Replica replica) {
        this.replica = replica;
        this.waiting =
                new AckQueue<>(
                        context.shard(),
                        context.clock(),
                        DeletedUpTo.refused(Errors.REQUEST_TIMED_OUT));
    }

    /// Deletes the records below `offset`, or below the high watermark if `offset` is -1. Calls
    /// `reply` once the low watermark has reached the new log start offset. Must run on the shard
    /// thread.
    public void delete(long offset, int timeoutMs, Consumer<DeletedUpTo> reply) {
        var result = deleteHere(offset);
        if (result.error() != Errors.NONE || replica.lowWatermark() >= result.logStartOffset()) {
            reply.accept(result);
        } else {
            waiting.add(result.logStartOffset(), timeoutMs, result, reply);
        }
    }

    @SuppressWarnings("CatchingUnchecked") // An Error also leaves the log state unknown.
    private DeletedUpTo deleteHere(long offset) {
        if (!replica.leads()) {
            return DeletedUpTo.refused(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        try {
            long committed = replica.highWatermark();
            long target = offset == UP_TO_HIGH_WATERMARK ? committed : offset;
            if (target < 0 || target > committed) {
                return DeletedUpTo.refused(Errors.OFFSET_OUT_OF_RANGE);
            }
            var log = replica.keeper().log();
            log.advanceLogStart(target);
            replica.onLogStart();
            return new DeletedUpTo(log.logStartOffset(), Errors.NONE);
        } catch (KafkaStorageException e) {
            LOGGER.atDebug().addKeyValue("partition", replica).setCause(e).log("record deletion failed");
            return DeletedUpTo.refused(Errors.KAFKA_STORAGE_ERROR);
        } catch (RuntimeException | Error e) {
            replica.keeper().fail(Tasks.asException(e));
            return DeletedUpTo.refused(Errors.KAFKA_STORAGE_ERROR);
        }
    }

    /// Rechecks the low watermark after a follower has advanced its log start offset or has left
    /// the ISR or ELR.
    void onFollowers() {
        if (!waiting.isEmpty()) {
            waiting.advance(replica.lowWatermark());
        }
    }

    /// Fails all delayed deletions, because this node can no longer confirm them.
    void refuse(Errors error) {
        waiting.refuseAll(DeletedUpTo.refused(error));
    }
}
