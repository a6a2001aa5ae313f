package io.moldau.metadata;

import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A classic group as its coordinator last saved it. A new coordinator restores the group from this
/// state.
///
/// Committed offsets are stored separately, in [CommittedOffsets].
///
/// @param generation the generation ID; 0 if the group has never completed a rebalance
/// @param protocolType the protocol type, such as `consumer`; empty if unknown
/// @param protocolName the selected assignor, or `null`
/// @param leaderId the member ID of the group leader, or `null`
/// @param stateTimestampMs the time of the last state change; offset expiry is measured from it
public record GroupImage(
        String groupId,
        int generation,
        String protocolType,
        @Nullable String protocolName,
        @Nullable String leaderId,
        long stateTimestampMs,
        List<Member> members) {

    /// @param instanceId the `group.instance.id` of a static member, or `null`
    /// @param subscription the member's metadata for the selected protocol
    public record Member(
            String memberId,
            @Nullable String instanceId,
            String clientId,
            String clientHost,
            int sessionTimeoutMs,
            int rebalanceTimeoutMs,
            ByteString subscription,
            ByteString assignment) {}
}
