package io.moldau.broker.group.common;

import io.moldau.metadata.MetadataCommand.CommitOffsets;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The state of a group of any type, as needed to describe it and to validate offset requests.
public interface Group {
    /// Returns true if the error can make a client drop its partitions or fail. A deposed
    /// coordinator must not send such an error, because the client may be a valid member at the new
    /// coordinator.
    static boolean fencesMember(Errors error) {
        return error == Errors.UNKNOWN_MEMBER_ID
                || error == Errors.ILLEGAL_GENERATION
                || error == Errors.FENCED_INSTANCE_ID
                || error == Errors.FENCED_MEMBER_EPOCH
                || error == Errors.STALE_MEMBER_EPOCH;
    }

    String groupId();

    /// Returns the generation or the group epoch; 0 for a group that never had members.
    int generation();

    /// Returns true if the group has neither members nor pending member ids.
    boolean isIdle();

    boolean isEmpty();

    boolean isStable();

    boolean isDead();

    /// Returns true if the group is deleted once it is empty and has no committed offsets.
    default boolean expires() {
        return true;
    }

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

    /// Returns true if the member exists and has a member epoch, which older versions of
    /// OffsetCommit do not support.
    boolean usesMemberEpochs(String memberId);

    /// Validates the member id and epoch of an OffsetFetch request.
    Errors validateOffsetFetch(@Nullable String memberId, int memberEpoch);

    GroupView view();
}
