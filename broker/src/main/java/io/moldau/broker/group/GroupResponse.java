package io.moldau.broker.group;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// The response to a request of the classic protocol.
public sealed interface GroupResponse {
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

    default boolean fencesMember() {
        return switch (this) {
            case JoinGroupResult joined -> fencesMember(joined.error());
            case SyncGroupResult synced -> fencesMember(synced.error());
            case HeartbeatResult(var error) -> fencesMember(error);
            case LeaveGroupResult _ -> false;
        };
    }

    /// @param members all members with their metadata if the response is for the leader; otherwise
    ///   empty
    record JoinGroupResult(
            Errors error,
            String memberId,
            int generation,
            Optional<String> protocolType,
            Optional<String> protocolName,
            String leaderId,
            boolean skipAssignment,
            List<JoinedMember> members)
            implements GroupResponse {

        static JoinGroupResult rejected(Errors error, String memberId) {
            return new JoinGroupResult(
                    error, memberId, -1, Optional.empty(), Optional.empty(), "", false, List.of());
        }
    }

    record JoinedMember(String memberId, Optional<String> instanceId, ByteString metadata) {}

    record SyncGroupResult(
            Errors error,
            Optional<String> protocolType,
            Optional<String> protocolName,
            ByteString assignment)
            implements GroupResponse {

        static SyncGroupResult rejected(Errors error) {
            return new SyncGroupResult(error, Optional.empty(), Optional.empty(), ByteString.EMPTY);
        }
    }

    record HeartbeatResult(Errors error) implements GroupResponse {}

    record LeaveGroupResult(List<MemberLeaveResult> members) implements GroupResponse {}

    record MemberLeaveResult(String memberId, Optional<String> instanceId, Errors error) {}
}
