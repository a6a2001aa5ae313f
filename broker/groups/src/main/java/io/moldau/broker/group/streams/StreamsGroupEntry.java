package io.moldau.broker.group.streams;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.classic.Caller;
import io.moldau.broker.group.classic.ClassicRequestHandler;
import io.moldau.broker.group.classic.FutureCaller;
import io.moldau.broker.group.classic.GroupEvent;
import io.moldau.broker.group.classic.GroupResponse;
import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.HeartbeatGroupEntry;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.ChangeStreamsGroup;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/// A loaded streams group.
final class StreamsGroupEntry extends HeartbeatGroupEntry implements ClassicRequestHandler {
    private final StreamsGroup group;
    private final StreamsGroupType type;

    /// The group's part of the [ReportedOffsetBudget].
    private long chargedOffsets;

    StreamsGroupEntry(
            StreamsGroup group, int coordinatorEpoch, GroupContext context, StreamsGroupType type) {
        super(coordinatorEpoch, context);
        this.group = group;
        this.type = type;
    }

    @Override
    public StreamsGroup group() {
        return group;
    }

    // ---- requests and timers ----

    /// Applies a heartbeat. The caller must pass the result to [#respond].
    StreamsHeartbeatResult process(StreamsHeartbeat heartbeat) {
        var image = context.store().image();
        var inputs =
                new StreamsHeartbeatProcessor.Inputs(
                        StreamsGroupType.partitionCounts(image),
                        StreamsGroupType.topicIds(image),
                        type.settings(id(), image),
                        type.offsetBudget().spare());
        return group.heartbeat(heartbeat, inputs, context.nowMs());
    }

    CompletableFuture<StreamsHeartbeatResult> respond(
            StreamsHeartbeat heartbeat, StreamsHeartbeatResult result) {
        // The quorum rejects the saves of a deposed coordinator. A response that fences a member
        // or repeats an assignment has no save, and needs an explicit ownership check instead.
        boolean needsOwnershipCheck =
                result.error() == Errors.NONE
                        ? result.assignment() != null
                                && group.unsaved().isSaved(heartbeat.memberId())
                        : result.error() != Errors.COORDINATOR_LOAD_IN_PROGRESS;
        var future =
                needsOwnershipCheck
                        ? runtime.ifStillCoordinator(this, result)
                        : whenSaved(heartbeat.memberId(), result);
        afterStep();
        return future;
    }

    CompletableFuture<Errors> onDescription(
            String memberId, int topologyEpoch, ByteString description) {
        var error = group.updateDescription(memberId, topologyEpoch, description);
        var future =
                error == Errors.NONE
                        ? whenSaved(UnsavedChanges.GROUP, error)
                        : runtime.ifStillCoordinator(this, error);
        afterStep();
        return future;
    }

    /// A JoinGroup request converts an empty group to a classic group, which keeps the offsets.
    /// That requires the empty state to be saved; otherwise reloading would restore the former
    /// members.
    @Override
    public void onClassicRequest(GroupEvent request) {
        switch (request) {
            case GroupEvent.Join join when !group.isEmpty() ->
                    respondClassic(
                            join.caller(),
                            GroupResponse.JoinGroupResult.rejected(
                                    Errors.INCONSISTENT_GROUP_PROTOCOL, ""));
            case GroupEvent.Join join when isDead() || !isSaved() ->
                    respondClassic(
                            join.caller(),
                            GroupResponse.JoinGroupResult.rejected(
                                    Errors.COORDINATOR_NOT_AVAILABLE, ""));
            case GroupEvent.Join _ -> {
                var empty = new GroupImage(id(), 0, "", null, null, context.nowMs(), List.of());
                type.classicType()
                        .replace(this, empty, Map.of(), context)
                        .onClassicRequest(request);
            }
            case GroupEvent.Sync sync ->
                    respondClassic(
                            sync.caller(),
                            GroupResponse.SyncGroupResult.rejected(Errors.UNKNOWN_MEMBER_ID));
            case GroupEvent.Heartbeat heartbeat ->
                    respondClassic(
                            heartbeat.caller(),
                            new GroupResponse.HeartbeatResult(Errors.UNKNOWN_MEMBER_ID));
            case GroupEvent.Leave leave -> respondClassic(leave.caller(), unknownMembers(leave));
            case GroupEvent.Tick _,
                    GroupEvent.Saved _,
                    GroupEvent.NotSaved _,
                    GroupEvent.Resign _,
                    GroupEvent.Upgraded _ ->
                    throw new IllegalArgumentException("not a request: " + request);
        }
    }

    private static GroupResponse unknownMembers(GroupEvent.Leave leave) {
        return new GroupResponse.LeaveGroupResult(
                leave.members().stream()
                        .map(member ->
                                new GroupResponse.MemberLeaveResult(
                                        member.memberId(),
                                        member.instanceId(),
                                        Errors.UNKNOWN_MEMBER_ID))
                        .toList());
    }

    private void respondClassic(Caller caller, GroupResponse response) {
        ((FutureCaller<?>) caller).respond(response, this, runtime);
        runtime.unloadOrSchedule(this);
    }

    @Override
    public void onTimer() {
        group.onTimer(context.nowMs());
        afterStep();
    }

    @Override
    public void onResigned() {
        chargeOffsets(0);
        super.onResigned();
    }

    private void chargeOffsets(long count) {
        type.offsetBudget().add(count - chargedOffsets);
        chargedOffsets = count;
    }

    private void afterStep() {
        chargeOffsets(group.reportedOffsetCount());
        var events = group.takeRebalanceEvents();
        type.countRebalances(events.size());
        context.recorder().onReassigned(StreamsGroup.TYPE, id(), events);
        saveAndSchedule();
    }

    // ---- saving ----

    /// Completes with the response once it would remain valid after a coordinator failover.
    private <T> CompletableFuture<T> whenSaved(String memberId, T response) {
        return deferredResponses.when(() -> group.unsaved().isSaved(memberId), response);
    }

    @Override
    protected boolean hasChangesToSave() {
        return group.unsaved().mayBeginSave();
    }

    @Override
    protected MetadataCommand beginSave() {
        return new ChangeStreamsGroup(group.beginSave(), coordinatorEpoch());
    }

    @Override
    protected void onSaveCompleted(boolean isAccepted) {
        group.unsaved().onSaveCompleted(isAccepted);
    }

    @Override
    public long memberCount() {
        return group.memberCount();
    }

    @Override
    public long memberBytes() {
        return group.memberBytes();
    }
}
