package io.moldau.broker.group;

import io.moldau.metadata.MetadataCommand.CommitOffsets;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// The operations that a coordinator shard needs from both classic groups and consumer groups.
sealed interface Group permits ClassicGroup, ConsumerGroupAdapter {
    String groupId();

    /// Returns the generation or the group epoch; 0 for a group that never had members.
    int generation();

    /// Returns true if the group has neither members nor pending member ids.
    boolean isIdle();

    boolean isEmpty();

    boolean isStable();

    boolean isDead();

    /// Returns the time at which the group entered its current state.
    long stateSinceMs();

    /// Returns the latest time at which the group's timer must fire, or [Long#MAX_VALUE] if none is
    /// needed.
    long wakeAtMs();

    /// Returns the protocol type, or empty for a group that has only ever stored offsets.
    Optional<String> protocolType();

    /// Returns the union of the members' subscriptions, or empty if it is unknown.
    Optional<Set<String>> subscribedTopics();

    /// Returns true if a member subscribes to the topic, or if that cannot be ruled out.
    boolean isSubscribedTo(String topic);

    /// Validates the member and the generation or epoch of an offset commit. A classic group also
    /// renews the member's session.
    Errors validateCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs);

    /// Like [#validateCommit], for a TxnOffsetCommit that names a member.
    Errors validateTransactionalCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs);

    /// Marks the group as deleted. Only an empty group can be deleted.
    Errors delete();

    /// Validates OffsetDelete for the group as a whole. Each topic must also be checked with
    /// [#isSubscribedTo(String)].
    Errors validateOffsetDelete();

    void reconfigure(GroupCoordinatorSettings changed);

    GroupView view();
}
