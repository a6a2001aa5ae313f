package io.moldau.broker.group.streams;

import com.google.protobuf.ByteString;
import io.moldau.broker.coordinator.CoordinatorRuntime;
import io.moldau.broker.group.classic.ClassicGroupEntry;
import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.GroupEntry;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/// Processes streams protocol requests for the groups of one coordinator shard, and creates streams
/// groups. Must be called on the shard's serial executor.
public final class StreamsGroupProcessor {
    private final GroupContext context;
    private final CoordinatorRuntime<GroupEntry> runtime;
    private final StreamsGroupType type;

    public StreamsGroupProcessor(GroupContext context, StreamsGroupType type) {
        this.context = context;
        this.runtime = context.runtime();
        this.type = type;
    }

    public CompletableFuture<StreamsHeartbeatResult> heartbeat(
            String groupId, StreamsHeartbeat heartbeat) {
        var entry = runtime.get(groupId);
        if (entry.group().isDead()) {
            // A member that joined now would be deleted with the group.
            return CompletableFuture.completedFuture(
                    StreamsHeartbeatResult.rejected(
                            Errors.COORDINATOR_NOT_AVAILABLE,
                            "Group %s is being deleted.".formatted(groupId)));
        }
        if (entry instanceof StreamsGroupEntry streams) {
            return streams.respond(heartbeat, streams.process(heartbeat));
        }
        // A group that does not exist is represented as an empty classic group.
        if (heartbeat.isJoining()
                && entry instanceof ClassicGroupEntry classic
                && classic.group().isEmpty()) {
            return create(classic, heartbeat);
        }
        var result =
                StreamsHeartbeatResult.rejected(Errors.GROUP_ID_NOT_FOUND, notFoundMessage(entry));
        runtime.unloadOrSchedule(entry);
        return runtime.ifStillCoordinator(entry, result);
    }

    private String notFoundMessage(GroupEntry entry) {
        if (!context.exists(entry)) {
            return "Group %s does not exist.".formatted(entry.id());
        }
        var advice =
                entry instanceof ClassicGroupEntry && !entry.group().isEmpty()
                        ? " Stop its members that use the classic protocol first."
                        : "";
        return "Group %s is not a streams group.%s".formatted(entry.id(), advice);
    }

    /// Replaces an empty classic group, whose offsets the streams group keeps.
    private CompletableFuture<StreamsHeartbeatResult> create(
            ClassicGroupEntry entry, StreamsHeartbeat join) {
        var group =
                StreamsGroup.created(
                        entry.id(),
                        type.settings(entry.id(), context.store().image()),
                        context.nowMs());
        var successor = new StreamsGroupEntry(group, entry.coordinatorEpoch(), context, type);
        var result = successor.process(join);
        if (result.error() != Errors.NONE) {
            runtime.unloadOrSchedule(entry);
            return CompletableFuture.completedFuture(result); // A rejected join creates nothing.
        }
        runtime.replace(entry, successor);
        entry.onUpgraded();
        return successor.respond(join, result);
    }

    /// Stores a topology description. Completes once it is saved.
    public CompletableFuture<Errors> updateDescription(
            String groupId, String memberId, int topologyEpoch, ByteString description) {
        var entry = runtime.get(groupId);
        if (entry instanceof StreamsGroupEntry streams) {
            return streams.onDescription(memberId, topologyEpoch, description);
        }
        runtime.unloadOrSchedule(entry);
        return runtime.ifStillCoordinator(entry, Errors.GROUP_ID_NOT_FOUND);
    }
}
