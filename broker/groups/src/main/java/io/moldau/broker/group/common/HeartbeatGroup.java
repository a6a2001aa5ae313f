package io.moldau.broker.group.common;

import io.moldau.metadata.MetadataCommand.CommitOffsets;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// The common behavior of consumer, share and streams groups, whose members join with a heartbeat.
/// Unlike a classic group, such a group has no pending member ids, and no join phase in which its
/// subscriptions are unknown.
public abstract class HeartbeatGroup implements Group {
    private boolean isDead;

    @Override
    public final boolean isIdle() {
        return isEmpty();
    }

    @Override
    public final boolean isStable() {
        return !isEmpty();
    }

    @Override
    public final boolean isDead() {
        return isDead;
    }

    @Override
    public final Errors validateTransactionalCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs) {
        return validateCommit(commit, memberId, instanceId, generation, nowMs);
    }

    @Override
    public final Errors delete() {
        if (isDead) {
            return Errors.GROUP_ID_NOT_FOUND;
        }
        isDead = isEmpty();
        return isDead ? Errors.NONE : Errors.NON_EMPTY_GROUP;
    }

    @Override
    public Errors validateOffsetDelete() {
        return isDead ? Errors.GROUP_ID_NOT_FOUND : Errors.NONE;
    }
}
