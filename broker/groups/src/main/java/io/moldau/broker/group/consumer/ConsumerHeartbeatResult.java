package io.moldau.broker.group.consumer;

import io.moldau.metadata.PartitionId;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// The response to a ConsumerGroupHeartbeat.
///
/// @param message the error message; empty on success
/// @param heartbeatIntervalMs the delay until the next heartbeat
/// @param assignment the member's full assignment; empty if it has not changed
public record ConsumerHeartbeatResult(
        Errors error,
        String message,
        String memberId,
        int memberEpoch,
        int heartbeatIntervalMs,
        Optional<Set<PartitionId>> assignment) {

    static ConsumerHeartbeatResult rejected(Errors error, String message) {
        return new ConsumerHeartbeatResult(error, message, "", 0, 0, Optional.empty());
    }

    static ConsumerHeartbeatResult left(ConsumerHeartbeat leave) {
        return new ConsumerHeartbeatResult(
                Errors.NONE, "", leave.memberId(), leave.memberEpoch(), 0, Optional.empty());
    }
}
