package io.moldau.broker.group.streams;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.common.GroupView;
import io.moldau.broker.group.common.HeartbeatGroup;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.streams.StreamsGroupChange;
import io.moldau.metadata.streams.StreamsGroupHeader;
import io.moldau.metadata.streams.StreamsGroupImage;
import io.moldau.metadata.streams.StreamsMemberImage;
import io.moldau.metadata.streams.TaskId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A streams group (KIP-1071). Members send heartbeats and receive their tasks in the responses.
///
/// This is a pure state machine that takes a heartbeat and the time and returns the response. The
/// caller obtains the changes from [#beginSave()], and must hold a member's response until its
/// changes are saved.
final class StreamsGroup extends HeartbeatGroup {
    /// The group type and the protocol type, as in Kafka's tools.
    static final String TYPE = "streams";

    /// The epoch of a group before its first member; the first assignment is in the next epoch.
    private static final int INITIAL_EPOCH = 1;

    private final String groupId;
    private final StreamsGroupState state;
    private final StreamsMembers members;
    private final StreamsHeartbeatProcessor heartbeats;

    private StreamsGroup(String groupId, StreamsGroupState state) {
        this.groupId = groupId;
        this.state = state;
        this.members = state.members;
        this.heartbeats = new StreamsHeartbeatProcessor(state);
    }

    /// Restores a group. Members keep their epochs and tasks, and their sessions restart.
    ///
    /// @param partitionCounts returns 0 for a topic that does not exist
    static StreamsGroup restored(
            StreamsGroupImage saved,
            ToIntFunction<String> partitionCounts,
            StreamsGroupSettings settings,
            long nowMs) {
        var state = new StreamsGroupState(saved, partitionCounts, settings, nowMs);
        state.unsaved.beginSave();
        state.unsaved.onSaveCompleted(true);
        return new StreamsGroup(saved.groupId(), state);
    }

    /// Creates a group that is not saved yet. Its first member provides the topology.
    static StreamsGroup created(String groupId, StreamsGroupSettings settings, long nowMs) {
        var empty = StreamsGroupImage.empty(groupId);
        var header = new StreamsGroupHeader(INITIAL_EPOCH, INITIAL_EPOCH, nowMs, 0, "");
        var group =
                restored(
                        new StreamsGroupImage(
                                groupId,
                                header,
                                empty.topology(),
                                empty.description(),
                                empty.members()),
                        _ -> 0,
                        settings,
                        nowMs);
        group.state.unsaved.markNew();
        return group;
    }

    // ---- requests and timers ----

    StreamsHeartbeatResult heartbeat(
            StreamsHeartbeat heartbeat, StreamsHeartbeatProcessor.Inputs inputs, long nowMs) {
        boolean createsGroup = generation() == INITIAL_EPOCH;
        var result = heartbeats.process(heartbeat, inputs, nowMs);
        if (createsGroup) {
            // As in Kafka, a shutdown request in this join applies only to its sender.
            state.shutdownRequestedBy = "";
        }
        state.assignment.endRequest();
        return result;
    }

    /// Stores the topology description that a member sends.
    Errors updateDescription(String memberId, int topologyEpoch, ByteString description) {
        var member = members.get(memberId);
        if (member == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        if (topologyEpoch != state.topology.topology().epoch()) {
            return Errors.INVALID_REQUEST;
        }
        state.setDescription(description);
        return Errors.NONE;
    }

    void onTimer(long nowMs) {
        state.onTimer(nowMs);
    }

    /// Returns the rebalances since the last call.
    List<RebalanceEvent> takeRebalanceEvents() {
        return state.assignment.takeEvents();
    }

    // ---- saving ----

    UnsavedChanges unsaved() {
        return state.unsaved;
    }

    /// Returns the changes since the last save. No other save may begin until
    /// [UnsavedChanges#onSaveCompleted(boolean)] is called.
    StreamsGroupChange beginSave() {
        var parts = state.unsaved.beginSave();
        var changed = new ArrayList<StreamsMemberImage>();
        var removed = new ArrayList<String>();
        for (var id : parts.ids) {
            var member = members.get(id);
            if (member != null) {
                changed.add(member.toImage());
            } else if (!id.equals(UnsavedChanges.GROUP)) {
                removed.add(id);
            }
        }
        return new StreamsGroupChange(
                groupId,
                state.header(),
                parts.hasTopology ? state.topology.topology() : null,
                parts.hasDescription ? state.description : null,
                List.copyOf(changed),
                List.copyOf(removed),
                parts.hasAllMembers);
    }

    // ---- offsets ----

    /// An older member epoch is accepted if the member has had every partition's task active since
    /// that epoch (KIP-1251). No epoch allows a commit for a task that is active on another member.
    @Override
    public Errors validateCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs) {
        if (isDead()) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        if (generation < 0 && members.isEmpty()) {
            return Errors.NONE;
        }
        var member = members.get(memberId);
        if (member == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        if (generation > member.epoch) {
            return Errors.STALE_MEMBER_EPOCH;
        }
        for (var topic : commit.topics()) {
            for (var partition : topic.partitions()) {
                if (!mayCommit(
                        member,
                        generation,
                        state.topology.taskOf(topic.topic(), partition.partition()))) {
                    return Errors.STALE_MEMBER_EPOCH;
                }
            }
        }
        return Errors.NONE;
    }

    private boolean mayCommit(StreamsMember member, int epoch, @Nullable TaskId task) {
        if (task == null) {
            return epoch == member.epoch;
        }
        var since = member.assignmentEpochs.get(task);
        return since == null
                ? epoch == member.epoch
                        && members.holders(task).stream()
                                .noneMatch(other -> other.holdsActive(task))
                : since <= epoch;
    }

    @Override
    public Errors validateOffsetFetch(@Nullable String memberId, int memberEpoch) {
        var member = members.get(memberId);
        if (member == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        return memberEpoch == member.epoch ? Errors.NONE : Errors.STALE_MEMBER_EPOCH;
    }

    @Override
    public boolean usesMemberEpochs(String memberId) {
        return members.get(memberId) != null;
    }

    @Override
    public Optional<Set<String>> subscribedTopics() {
        return Optional.of(members.isEmpty() ? Set.of() : state.topology.inputTopics());
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        return !members.isEmpty() && state.topology.inputTopics().contains(topic);
    }

    // ---- views ----

    /// A group is stable only once no task waits for a warm-up, so that a rolling restart can wait
    /// for that state.
    private String stateName() {
        var assignment = state.assignment;
        if (members.isEmpty()) {
            return "Empty";
        }
        if (!state.topology.isReady()) {
            return StreamsGroupView.NOT_READY;
        }
        if (assignment.isOutdated() || state.hasNewInputs()) {
            return "Assigning";
        }
        boolean isReconciled =
                members.all().stream()
                        .allMatch(member -> member.isReconciled(assignment.assignmentEpoch()));
        return isReconciled && assignment.pendingMoveCount() == 0 ? "Stable" : "Reconciling";
    }

    StreamsGroupView describe() {
        return new StreamsGroupView(
                groupId,
                stateName(),
                state.assignment.groupEpoch(),
                state.assignment.assignmentEpoch(),
                state.topology.described(),
                state.description,
                state.assignment.pendingMoveCount(),
                members.all().stream()
                        .map(member ->
                                new StreamsGroupView.Member(member.toImage(), member.progress))
                        .toList());
    }

    @Override
    public GroupView view() {
        return new GroupView(
                groupId,
                TYPE,
                stateName(),
                TYPE,
                "",
                false,
                members.all().stream().map(StreamsGroup::identityOf).toList());
    }

    private static GroupImage.Member identityOf(StreamsMember member) {
        var metadata = member.metadata;
        return GroupView.memberIdentity(
                member.id,
                metadata.instanceId(),
                metadata.clientId(),
                metadata.clientHost(),
                metadata.rebalanceTimeoutMs());
    }

    int memberCount() {
        return members.size();
    }

    long memberBytes() {
        return members.metadataBytes();
    }

    long reportedOffsetCount() {
        return members.offsetCount();
    }

    @Override
    public String groupId() {
        return groupId;
    }

    @Override
    public int generation() {
        return state.assignment.groupEpoch();
    }

    @Override
    public boolean isEmpty() {
        return members.isEmpty();
    }

    @Override
    public long stateSinceMs() {
        return state.stateSinceMs;
    }

    @Override
    public long wakeAtMs() {
        return state.wakeAtMs();
    }

    @Override
    public Optional<String> protocolType() {
        return Optional.of(TYPE);
    }
}
