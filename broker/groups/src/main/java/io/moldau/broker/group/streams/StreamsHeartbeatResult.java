package io.moldau.broker.group.streams;

import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.Topology.InternalTopic;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The response to a [StreamsHeartbeat].
///
/// @param message empty unless there is an error
/// @param details null after an error and in the response to a leaving member
public record StreamsHeartbeatResult(
        Errors error, String message, String memberId, int memberEpoch, @Nullable Details details) {
    /// @param assignment null if the member already has it
    /// @param endpoints null if the member already has those of `endpointEpoch`
    /// @param missingTopics the internal topics that the caller must create on behalf of the member
    public record Details(
            StreamsGroupSettings settings,
            int heartbeatIntervalMs,
            List<GroupStatus> statuses,
            @Nullable MemberTasks assignment,
            int endpointEpoch,
            @Nullable List<EndpointPartitions> endpoints,
            boolean requestsDescription,
            List<InternalTopic> missingTopics) {}

    public static StreamsHeartbeatResult rejected(Errors error, String message) {
        return new StreamsHeartbeatResult(error, message, "", 0, null);
    }

    /// Returns the member's tasks, or null if the response does not contain them.
    public @Nullable MemberTasks assignment() {
        return details == null ? null : details.assignment();
    }
}
