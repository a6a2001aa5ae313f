package io.moldau.broker.group;

import io.moldau.metadata.MetadataCommand.CommitOffsets;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// What its table needs to know of a group, whichever protocol its members speak.
sealed interface Group permits ClassicGroup, ConsumerHost {
    String groupId();

    /// Generation or epoch; 0 for a group that never had members.
    int generation();

    /// Nobody is a member or about to become one.
    boolean isIdle();

    boolean isEmpty();

    boolean isStable();

    boolean isDead();

    /// When it was last in another state.
    long stateSinceMs();

    /// When time is to be told to it, at the latest; [Long#MAX_VALUE] when never.
    long wakeAtMs();

    /// Empty for a group that only ever had offsets.
    Optional<String> protocolType();

    /// What the members read together; empty when it is not known.
    Optional<Set<String>> subscribedTopics();

    /// True if the members read that topic, or if they may.
    boolean reads(String topic);

    /// Decides whether offsets may be committed in that name, and takes it as a sign of life.
    Errors admitCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs);

    /// Like [#admitCommit], for a TxnOffsetCommit that names a member.
    Errors admitTransactionalCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs);

    /// Marks the group deleted, which only an empty one can be.
    Errors delete();

    /// Whether an operator may delete offsets at all; [#reads(String)] decides by topic.
    Errors admitOffsetDelete();

    void obey(GroupSettings changed);

    GroupView view();
}
