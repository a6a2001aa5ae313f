package io.moldau.broker.group.share;

import io.moldau.metadata.PartitionId;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The response to a [ShareHeartbeat].
///
/// @param assignment null if the member already has it
public record ShareHeartbeatResult(
        Errors error,
        String message,
        int memberEpoch,
        int heartbeatIntervalMs,
        @Nullable Set<PartitionId> assignment) {
    static ShareHeartbeatResult rejected(Errors error, String message) {
        return new ShareHeartbeatResult(error, message, 0, 0, null);
    }
}
