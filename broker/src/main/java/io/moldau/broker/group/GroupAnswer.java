package io.moldau.broker.group;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// The response to a request of the classic protocol.
public sealed interface GroupAnswer {
    /// Returns true if the error can make a client drop its partitions or fail. A deposed
    /// coordinator must not send such an error, because the client may be a valid member at the new
    /// coordinator.
    static boolean sendsAway(Errors error) {
        return error == Errors.UNKNOWN_MEMBER_ID
                || error == Errors.ILLEGAL_GENERATION
                || error == Errors.FENCED_INSTANCE_ID
                || error == Errors.FENCED_MEMBER_EPOCH
                || error == Errors.STALE_MEMBER_EPOCH;
    }

    default boolean sendsAway() {
        return switch (this) {
            case Joined joined -> sendsAway(joined.error());
            case Synced synced -> sendsAway(synced.error());
            case Alive(var error) -> sendsAway(error);
            case Left _ -> false;
        };
    }

    /// @param members all members with their metadata if the response is for the leader; otherwise
    ///     empty
    record Joined(
            Errors error,
            String memberId,
            int generation,
            Optional<String> protocolType,
            Optional<String> protocolName,
            String leaderId,
            boolean skipAssignment,
            List<JoinedMember> members)
            implements GroupAnswer {

        static Joined refused(Errors error, String memberId) {
            return new Joined(
                    error, memberId, -1, Optional.empty(), Optional.empty(), "", false, List.of());
        }
    }

    record JoinedMember(String memberId, Optional<String> instanceId, ByteString metadata) {}

    record Synced(
            Errors error,
            Optional<String> protocolType,
            Optional<String> protocolName,
            ByteString assignment)
            implements GroupAnswer {

        static Synced refused(Errors error) {
            return new Synced(error, Optional.empty(), Optional.empty(), ByteString.EMPTY);
        }
    }

    record Alive(Errors error) implements GroupAnswer {}

    record Left(List<LeaverOutcome> outcomes) implements GroupAnswer {}

    record LeaverOutcome(String memberId, Optional<String> instanceId, Errors error) {}
}
