package io.moldau.broker.group.classic;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.common.Group;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// The response to a request of the classic protocol.
public sealed interface GroupResponse {

    default boolean fencesMember() {
        return switch (this) {
            case JoinGroupResult joined -> Group.fencesMember(joined.error());
            case SyncGroupResult synced -> Group.fencesMember(synced.error());
            case HeartbeatResult(var error) -> Group.fencesMember(error);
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

        public static JoinGroupResult rejected(Errors error, String memberId) {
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

        public static SyncGroupResult rejected(Errors error) {
            return new SyncGroupResult(error, Optional.empty(), Optional.empty(), ByteString.EMPTY);
        }
    }

    record HeartbeatResult(Errors error) implements GroupResponse {}

    record LeaveGroupResult(List<MemberLeaveResult> members) implements GroupResponse {}

    record MemberLeaveResult(String memberId, Optional<String> instanceId, Errors error) {}
}
