package io.moldau.broker.group.streams;

import io.moldau.metadata.streams.MemberMetadata;
import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.TaskId;
import io.moldau.metadata.streams.Topology;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A StreamsGroupHeartbeat request whose fields have been validated.
///
/// @param topology present if and only if the member joins
/// @param endpointEpoch identifies the endpoint information that the member has
/// @param isVersion1 whether the member understands a request for the topology description and the
///   status for missing tags
public record StreamsHeartbeat(
        String memberId,
        int memberEpoch,
        @Nullable Topology topology,
        MemberUpdate update,
        TaskReport tasks,
        int endpointEpoch,
        boolean requestsShutdown,
        boolean isVersion1) {
    public static final int JOINING = 0;
    public static final int LEAVING = -1;

    /// A static member leaves with this epoch if it will return.
    public static final int LEAVING_TEMPORARILY = -2;

    /// The limit on [MemberMetadata#sizeBytes()] plus the member id.
    public static final long MEMBER_BYTES_MAX = 8 << 10;

    /// The member's properties. A null field or a negative timeout is unchanged.
    public record MemberUpdate(
            @Nullable String instanceId,
            @Nullable String rackId,
            String clientId,
            String clientHost,
            int rebalanceTimeoutMs,
            @Nullable String processId,
            MemberMetadata.@Nullable Endpoint endpoint,
            @Nullable Map<String, String> tags) {}

    /// The member's tasks. A null field is unchanged.
    ///
    /// @param owned the tasks that the member runs
    /// @param offsets for each task with local state, the sum of its changelog positions
    /// @param endOffsets for each restoring task, the sum of its changelog end offsets, or
    ///   [Long#MAX_VALUE] while that is unknown
    public record TaskReport(
            @Nullable MemberTasks owned,
            @Nullable Map<TaskId, Long> offsets,
            @Nullable Map<TaskId, Long> endOffsets) {
        public static final TaskReport UNCHANGED = new TaskReport(null, null, null);

        boolean isComplete() {
            return owned != null && offsets != null && endOffsets != null;
        }
    }

    boolean isJoining() {
        return memberEpoch == JOINING;
    }

    /// Returns the member's properties after this heartbeat.
    ///
    /// @param before null for a new member
    MemberMetadata applyTo(@Nullable MemberMetadata before) {
        var base =
                before == null
                        ? new MemberMetadata(null, null, "", "", 0, 0, "", null, Map.of(), false)
                        : before;
        return new MemberMetadata(
                update.instanceId() == null ? base.instanceId() : update.instanceId(),
                update.rackId() == null ? base.rackId() : update.rackId(),
                update.clientId(),
                update.clientHost(),
                update.rebalanceTimeoutMs() < 0
                        ? base.rebalanceTimeoutMs()
                        : update.rebalanceTimeoutMs(),
                topology == null ? base.topologyEpoch() : topology.epoch(),
                Objects.requireNonNullElse(update.processId(), base.processId()),
                update.endpoint() == null && !isJoining() ? base.endpoint() : update.endpoint(),
                Objects.requireNonNullElse(update.tags(), base.tags()),
                isJoining() ? tasks.offsets() != null : base.reportsTaskOffsets());
    }
}
