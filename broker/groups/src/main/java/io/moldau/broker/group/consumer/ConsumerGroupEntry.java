package io.moldau.broker.group.consumer;

import io.moldau.broker.coordinator.CommandWriter;
import io.moldau.broker.group.classic.Caller;
import io.moldau.broker.group.classic.ClassicRequestHandler;
import io.moldau.broker.group.classic.ClassicSubscriptions;
import io.moldau.broker.group.classic.FutureCaller;
import io.moldau.broker.group.classic.GroupEvent;
import io.moldau.broker.group.classic.GroupResponse;
import io.moldau.broker.group.common.DeferredResponses;
import io.moldau.broker.group.common.Group;
import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.HeartbeatGroupEntry;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.HeapSize;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A loaded consumer group. It also serves classic members, and converts the group to a classic
/// group.
final class ConsumerGroupEntry extends HeartbeatGroupEntry implements ClassicRequestHandler {
    private final ConsumerGroup group;
    private final ConsumerGroupAdapter adapter;
    private final ConsumerGroupType type;
    private final ClassicMemberProcessor classicMembers;

    ConsumerGroupEntry(
            ConsumerGroup group,
            int coordinatorEpoch,
            GroupContext context,
            ConsumerGroupType type) {
        super(coordinatorEpoch, context);
        this.group = group;
        this.adapter = new ConsumerGroupAdapter(group);
        this.type = type;
        this.classicMembers =
                new ClassicMemberProcessor(group, this::settings, type::topics, this::respond);
    }

    @Override
    public Group group() {
        return adapter;
    }

    ConsumerGroup consumerGroup() {
        return group;
    }

    private ConsumerGroupSettings settings() {
        return type.settings(id(), context.store().image());
    }

    // ---- requests and timers ----

    /// Processes a ConsumerGroupHeartbeat to a group that is not being deleted.
    CompletableFuture<ConsumerHeartbeatResult> onHeartbeat(
            ConsumerHeartbeat heartbeat, @Nullable ResolvedRegex resolved) {
        var response =
                group.heartbeat(heartbeat, resolved, type.topics(), settings(), context.nowMs());
        // The quorum rejects the saves of a deposed coordinator. A response that assigns partitions
        // without a save needs an explicit ownership check instead.
        boolean assignsWithoutSave =
                assignsNewPartitions(response, heartbeat) && group.isSaved(heartbeat.memberId());
        var future =
                Group.fencesMember(response.error()) || assignsWithoutSave
                        ? runtime.ifStillCoordinator(this, response)
                        : whenSaved(List.of(heartbeat.memberId()), response);
        afterStep();
        return future;
    }

    /// Returns true if the response assigns a partition that is not among the owned partitions in
    /// the heartbeat.
    private static boolean assignsNewPartitions(
            ConsumerHeartbeatResult response, ConsumerHeartbeat heartbeat) {
        var assigned = response.assignment().orElse(Set.of());
        return !heartbeat.owned().orElse(assigned).containsAll(assigned);
    }

    /// A JoinGroup request converts an empty group to a classic group, but only once the empty
    /// state is saved; otherwise reloading the group would restore the members that have left.
    @Override
    public void onClassicRequest(GroupEvent request) {
        if (request instanceof GroupEvent.Join && group.isEmpty() && isSaved()) {
            var empty =
                    new GroupImage(
                            id(),
                            group.epoch(),
                            ClassicSubscriptions.CONSUMER,
                            null,
                            null,
                            context.nowMs(),
                            List.of());
            type.classicType().replace(this, empty, Map.of(), context).onClassicRequest(request);
        } else {
            classicMembers.step(request, context.nowMs());
            afterStep();
        }
    }

    private void respond(Caller caller, Set<String> memberIds, GroupResponse response) {
        var futureCaller = (FutureCaller<?>) caller;
        var _ =
                whenSaved(memberIds, response)
                        .whenComplete((savedResponse, failure) -> {
                            if (failure == null) {
                                futureCaller.respond(savedResponse, this, runtime);
                            } else {
                                futureCaller.fail(failure);
                            }
                        });
    }

    @Override
    public void onTimer() {
        group.expire(context.nowMs());
        afterStep();
    }

    /// Records new rebalances, then downgrades the group or saves its changes. Must be called after
    /// every step.
    void afterStep() {
        context.recorder()
                .onReassigned(ConsumerGroupAdapter.TYPE, id(), group.takeRebalanceEvents());
        if (runtime.isLoaded(this)
                && group.classicMembers().areOnlyMembers()
                && settings().migration().allowsDowngrade()) {
            downgrade();
        } else {
            saveAndSchedule();
        }
    }

    /// Converts the group to a classic group after its last consumer protocol member has left.
    private void downgrade() {
        var view = group.view();
        var image = GroupMigration.downgraded(view, type.topics(), context.nowMs());
        var generations =
                view.members().stream()
                        .map(ConsumerGroupView.Member::image)
                        .collect(Collectors.toMap(m -> m.memberId(), m -> m.epoch()));
        var successor = type.classicType().replace(this, image, generations, context);
        var deferred = deferredResponses.take();
        CommandWriter.logFailure(
                successor,
                successor.save(image).thenAccept(outcome -> onDowngradeSaved(deferred, outcome)));
        runtime.unloadOrSchedule(successor);
    }

    private void onDowngradeSaved(DeferredResponses deferred, Outcome outcome) {
        switch (outcome) {
            case Outcome.Accepted _ -> deferred.completeAll();
            case Outcome.Rejected(var error, _) when error == Errors.COORDINATOR_NOT_AVAILABLE ->
                    deferred.failWithUnknownOutcome();
            case Outcome.Rejected _ -> deferred.fail(notCoordinator(id()));
        }
    }

    // ---- saving ----

    /// Completes with the response once it would remain valid after a coordinator failover.
    ///
    /// @param memberIds the members whose addition, change or removal must be saved first
    <T> CompletableFuture<T> whenSaved(Collection<String> memberIds, T response) {
        return deferredResponses.when(() -> memberIds.stream().allMatch(group::isSaved), response);
    }

    @Override
    protected boolean hasChangesToSave() {
        return group.mayBeginSave();
    }

    @Override
    protected MetadataCommand beginSave() {
        return group.beginSave(coordinatorEpoch());
    }

    @Override
    protected void onSaveCompleted(boolean isAccepted) {
        group.onSaveCompleted(isAccepted);
    }

    // ---- usage ----

    @Override
    public long memberCount() {
        var saved = context.store().image().consumerGroup(id());
        return saved == null ? 0 : saved.members().size();
    }

    @Override
    public long memberBytes() {
        var saved = context.store().image().consumerGroup(id());
        return saved == null
                ? 0
                : saved.topicNamesBytes()
                        + saved.members().values().stream()
                                .mapToLong(member ->
                                        HeapSize.of(member.topicRegex())
                                                + HeapSize.of(member.classic()))
                                .sum();
    }
}
