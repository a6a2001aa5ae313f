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
public record Answer(
        Errors error,
        String message,
        String memberId,
        int memberEpoch,
        int heartbeatIntervalMs,
        Optional<Set<PartitionId>> assignment) {

    static Answer refused(Errors error, String message) {
        return new Answer(error, message, "", 0, 0, Optional.empty());
    }

    static Answer gone(Heartbeat goodbye) {
        return new Answer(
                Errors.NONE, "", goodbye.memberId(), goodbye.memberEpoch(), 0, Optional.empty());
    }
}
