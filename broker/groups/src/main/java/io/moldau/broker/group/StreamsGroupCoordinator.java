package io.moldau.broker.group;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.streams.StreamsGroupProcessor;
import io.moldau.broker.group.streams.StreamsGroupSettings;
import io.moldau.broker.group.streams.StreamsGroupType;
import io.moldau.broker.group.streams.StreamsGroupView;
import io.moldau.broker.group.streams.StreamsHeartbeat;
import io.moldau.broker.group.streams.StreamsHeartbeatResult;
import io.moldau.env.MemoryAccount;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/// The requests of streams groups (KIP-1071), which run on the shards of a [GroupCoordinator].
/// Methods may be called from any thread. That thread runs no task of a group, because even a small
/// heartbeat can start the assignment of thousands of tasks.
public final class StreamsGroupCoordinator {
    private final GroupCoordinator groups;
    private final StreamsGroupType type;

    public StreamsGroupCoordinator(GroupCoordinator groups) {
        this.groups = groups;
        this.type = groups.type(StreamsGroupType.class);
    }

    /// Limits the task offsets that members report. Must be called before the first request.
    public void countTaskOffsetsIn(MemoryAccount account) {
        type.offsetBudget().countIn(account);
    }

    public void reconfigure(StreamsGroupSettings settings) {
        type.reconfigure(settings);
    }

    public CompletableFuture<StreamsHeartbeatResult> heartbeat(
            String groupId, StreamsHeartbeat heartbeat) {
        return groups.runOnShard(
                groupId,
                context -> new StreamsGroupProcessor(context, type).heartbeat(groupId, heartbeat));
    }

    /// Stores the topology description that a member sends (KIP-1331).
    public CompletableFuture<Errors> updateDescription(
            String groupId, String memberId, int topologyEpoch, ByteString description) {
        return groups.runOnShard(
                groupId,
                context ->
                        new StreamsGroupProcessor(context, type)
                                .updateDescription(groupId, memberId, topologyEpoch, description));
    }

    /// @return empty if the group does not exist or has another type
    public CompletableFuture<Optional<StreamsGroupView>> describe(String groupId) {
        return groups.runOnShard(
                groupId,
                context ->
                        CompletableFuture.completedFuture(
                                context.read(groupId, StreamsGroupType::describe)));
    }

    /// Describes the streams groups with members that this node coordinates.
    public CompletableFuture<List<StreamsGroupView>> describeActive() {
        return groups.readLoaded(entry ->
                entry.group().isEmpty() ? Optional.empty() : StreamsGroupType.describe(entry));
    }

    /// Returns the number of rebalances since this node started.
    public long rebalanceCount() {
        return type.rebalanceCount();
    }
}
