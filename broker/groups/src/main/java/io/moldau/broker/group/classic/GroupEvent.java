package io.moldau.broker.group.classic;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// An input of the [ClassicGroup] state machine.
public sealed interface GroupEvent {

    /// A JoinGroup request.
    ///
    /// @param memberId empty if the member has no id yet
    /// @param newMemberId the id to assign in that case; the caller generates it, so that the group
    ///   stays deterministic
    /// @param requiresKnownMemberId the client supports `MEMBER_ID_REQUIRED` (v4+): a dynamic
    ///   member first receives its id and joins with a second request, so that a lost response
    ///   leaves no orphaned member (KIP-394)
    /// @param supportsSkipAssignment the client supports `skipAssignment` (v9+, KIP-814)
    /// @param reason the client's reason for joining, or empty (KIP-800)
    record Join(
            Caller caller,
            String memberId,
            String newMemberId,
            Optional<String> instanceId,
            String clientId,
            String clientHost,
            int sessionTimeoutMs,
            int rebalanceTimeoutMs,
            String protocolType,
            List<Protocol> protocols,
            boolean requiresKnownMemberId,
            boolean supportsSkipAssignment,
            String reason)
            implements GroupEvent {}

    /// A SyncGroup request. The leader's request contains the assignments of all members.
    record Sync(
            Caller caller,
            String memberId,
            Optional<String> instanceId,
            int generation,
            Optional<String> protocolType,
            Optional<String> protocolName,
            Map<String, ByteString> assignments)
            implements GroupEvent {}

    record Heartbeat(Caller caller, String memberId, Optional<String> instanceId, int generation)
            implements GroupEvent {}

    record Leave(Caller caller, List<LeavingMember> members) implements GroupEvent {}

    /// @param memberId may be empty for a static member, which an admin client removes by its
    ///   instance id
    record LeavingMember(String memberId, Optional<String> instanceId, String reason) {
        /// Part of the reason that Kafka's consumer sends when it leaves because it exceeded
        /// `max.poll.interval.ms`.
        private static final String POLL_TIMEOUT = "poll timeout";

        public Kind kind() {
            return reason.contains(POLL_TIMEOUT) ? Kind.STOPPED_POLLING : Kind.LEFT;
        }

        /// Completes a sentence whose subject is the member.
        public String action() {
            return reason.isEmpty() ? "left" : "left: " + reason;
        }
    }

    /// A timer event, due no later than [ClassicGroup#wakeAtMs()].
    record Tick() implements GroupEvent {}

    /// The state of a [GroupEffect.Save] has been applied.
    record Saved(long saveId) implements GroupEvent {}

    /// A [GroupEffect.Save] was rejected, or its outcome is unknown.
    record NotSaved(long saveId, Errors error) implements GroupEvent {}

    /// This node is no longer the group's coordinator, or is shutting down.
    record Resign() implements GroupEvent {}

    /// The group has been upgraded to a consumer group with the same members.
    record Upgraded() implements GroupEvent {}

    /// An assignment protocol that a member supports, with the member's metadata for that assignor.
    record Protocol(String name, ByteString metadata) {}
}
