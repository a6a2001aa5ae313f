package io.moldau.broker.group.classic;

import io.moldau.broker.coordinator.CommandWriter;
import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.GroupEntry;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A loaded classic group. It passes events to the state machine and performs the effects.
public final class ClassicGroupEntry extends GroupEntry implements ClassicRequestHandler {
    private final ClassicGroup group;
    private final GroupContext context;
    private final Supplier<ClassicGroupSettings> settings;
    private final ClassicRebalanceRecorder recorder;

    ClassicGroupEntry(
            ClassicGroup group,
            int coordinatorEpoch,
            GroupContext context,
            Supplier<ClassicGroupSettings> settings) {
        super(coordinatorEpoch);
        this.group = group;
        this.context = context;
        this.settings = settings;
        this.recorder = new ClassicRebalanceRecorder(context.recorder());
    }

    @Override
    public ClassicGroup group() {
        return group;
    }

    @Override
    public void onClassicRequest(GroupEvent request) {
        if (request instanceof GroupEvent.Join join && join.memberId().isEmpty()) {
            retain();
        }
        step(request);
    }

    /// Saves an empty group that is not stored yet. As in Kafka, it then exists until it is deleted
    /// or expires, even if it gets no member or loses its offsets.
    public void retain() {
        if (group.isEmpty()
                && isSaved()
                && !id().isEmpty()
                && !context.store().image().hasGroup(id())) {
            CommandWriter.logFailure(this, save(group.image()));
        }
    }

    @Override
    public void onTimer() {
        step(new GroupEvent.Tick());
    }

    @Override
    public void onResigned() {
        step(new GroupEvent.Resign());
    }

    /// Fails the pending requests, so that the members rejoin the group that has replaced this one.
    public void onUpgraded() {
        step(new GroupEvent.Upgraded());
    }

    @Override
    public void onSettingsChanged() {
        group.reconfigure(settings.get());
    }

    private void step(GroupEvent event) {
        for (var effect : group.step(event, context.nowMs())) {
            switch (effect) {
                case GroupEffect.Respond(var caller, var response) ->
                        ((FutureCaller<?>) caller).respond(response, this, context.runtime());
                case GroupEffect.Save save -> onSave(save);
                case GroupEffect.Rebalanced rebalanced ->
                        recorder.onJoinCompleted(id(), rebalanced, context.nowMs());
            }
        }
        context.runtime().unloadOrSchedule(this);
    }

    private void onSave(GroupEffect.Save save) {
        recorder.onAssigned(context.store().image().group(id()), save.group(), context.nowMs());
        CommandWriter.logFailure(
                this,
                save(save.group())
                        .thenAccept(outcome -> step(toSaveEvent(save.saveId(), outcome))));
    }

    private static GroupEvent toSaveEvent(long saveId, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Rejected(var error, _) -> new GroupEvent.NotSaved(saveId, error);
            case Outcome.Accepted _ -> new GroupEvent.Saved(saveId);
        };
    }

    /// Saves the complete state of the group.
    public CompletableFuture<Outcome> save(GroupImage image) {
        return context.stateWriter()
                .save(this, new SaveGroup(image, coordinatorEpoch()), this::retrySave);
    }

    /// A group in a rebalance needs no retry, because it is saved when the rebalance completes.
    private void retrySave() {
        if (group.isEmpty() || group.isStable()) {
            CommandWriter.logFailure(this, save(group.image()));
        }
    }

    @Override
    protected boolean hasUnsavedChanges() {
        return false;
    }

    @Override
    public long memberCount() {
        return (long) group.currentMembers().size() + group.pendingMemberCount();
    }

    @Override
    public long memberBytes() {
        return group.currentMembers().stream().mapToLong(ClassicGroupEntry::bytesOf).sum();
    }

    private static long bytesOf(ClassicGroupMember member) {
        return member.assignment().size()
                + member.protocols().stream()
                        .mapToLong(protocol -> protocol.metadata().size())
                        .sum();
    }
}
