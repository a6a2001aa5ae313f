package io.moldau.broker.group;

import io.moldau.broker.coordinator.CommandWriter;
import io.moldau.broker.coordinator.CoordinatorOwnership;
import io.moldau.broker.coordinator.CoordinatorRuntime;
import io.moldau.broker.coordinator.CoordinatorStateMachine;
import io.moldau.broker.coordinator.SerialExecutor;
import io.moldau.broker.group.consumer.ConsumerGroup;
import io.moldau.broker.group.consumer.ConsumerGroupSettings;
import io.moldau.broker.group.consumer.TopicsSnapshot;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/// The groups that share one serial executor. It passes events to the groups and performs their
/// effects.
///
/// Must be called on [#executor()]. A group stays loaded while it has members or commands in
/// flight. Other groups exist only in the store and are loaded on demand.
final class GroupCoordinatorShard implements CoordinatorStateMachine<GroupEntry> {
    private final SerialExecutor executor;
    private final MetadataStore store;
    private GroupCoordinatorSettings settings;
    private final LongSupplier nowMs;
    private final CoordinatorRuntime<GroupEntry> runtime;
    private final GroupStateWriter stateWriter;
    private final RebalanceRecorder recorder = new RebalanceRecorder();
    private final GroupOffsetProcessor offsetProcessor;
    private final ConsumerGroupProcessor consumerGroups;
    private final ClassicMemberProcessor classicMembers;

    GroupCoordinatorShard(
            SerialExecutor executor,
            CoordinatorOwnership ownership,
            MetadataStore store,
            GroupCoordinatorSettings settings,
            Supplier<TopicsSnapshot> topics,
            LongSupplier nowMs) {
        this.executor = executor;
        this.store = store;
        this.settings = settings;
        this.nowMs = nowMs;
        this.runtime = new CoordinatorRuntime<>(this, ownership, executor, nowMs);
        var commandWriter = new CommandWriter<>(runtime, executor, store);
        this.stateWriter = new GroupStateWriter(runtime, commandWriter);
        this.offsetProcessor =
                new GroupOffsetProcessor(this, runtime, commandWriter, ownership, store);
        this.consumerGroups =
                new ConsumerGroupProcessor(this, runtime, stateWriter, recorder, topics);
        this.classicMembers = new ClassicMemberProcessor(this, consumerGroups, topics);
    }

    /// May be called from any thread.
    SerialExecutor executor() {
        return executor;
    }

    CoordinatorRuntime<GroupEntry> runtime() {
        return runtime;
    }

    void reconfigure(GroupCoordinatorSettings changed) {
        settings = changed;
        runtime.all().forEach(entry -> entry.group.reconfigure(changed));
    }

    // ---- members ----

    /// Passes a classic protocol event to a group of either type.
    void step(String groupId, GroupEvent event) {
        var entry = event instanceof GroupEvent.Join ? entryToJoin(groupId) : runtime.get(groupId);
        switch (entry.group) {
            case ClassicGroup group -> step(entry, group, event);
            case ConsumerGroupAdapter adapter -> classicMembers.step(entry, adapter, event);
        }
    }

    void step(GroupEntry entry, ClassicGroup group, GroupEvent event) {
        for (var effect : group.step(event, nowMs.getAsLong())) {
            switch (effect) {
                case GroupEffect.Respond(var caller, var response) ->
                        respond(entry, (FutureCaller<?>) caller, response);
                case GroupEffect.Save save -> save(entry, group, save);
                case GroupEffect.Rebalanced rebalanced ->
                        recorder.onJoinCompleted(group.groupId(), rebalanced, nowMs.getAsLong());
            }
        }
        runtime.unloadOrSchedule(entry);
    }

    /// Sends a response. One that fences the member is sent only after this node has confirmed that
    /// it is still the coordinator.
    void respond(GroupEntry entry, FutureCaller<?> caller, GroupResponse response) {
        if (!response.fencesMember()) {
            caller.complete(response);
            return;
        }
        CommandWriter.logFailure(
                entry,
                runtime.ifStillCoordinator(entry, response)
                        .handle((confirmed, failure) -> {
                            if (failure == null) {
                                caller.complete(confirmed);
                            } else {
                                caller.fail(notCoordinator(entry.id()));
                            }
                            return null;
                        }));
    }

    private void save(GroupEntry entry, ClassicGroup group, GroupEffect.Save save) {
        var before = store.image().group(entry.id());
        recorder.onAssigned(before, save.group(), nowMs.getAsLong());
        CommandWriter.logFailure(
                entry,
                stateWriter
                        .save(entry, save.group())
                        .thenAccept(outcome ->
                                step(entry, group, toSaveEvent(save.saveId(), outcome))));
    }

    private static GroupEvent toSaveEvent(long saveId, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Rejected(var error, _) -> new GroupEvent.NotSaved(saveId, error);
            case Outcome.Accepted _ -> new GroupEvent.Saved(saveId);
        };
    }

    ConsumerGroupProcessor consumerGroups() {
        return consumerGroups;
    }

    GroupOffsetProcessor offsetProcessor() {
        return offsetProcessor;
    }

    GroupCoordinatorSettings settings() {
        return settings;
    }

    long nowMs() {
        return nowMs.getAsLong();
    }

    ConsumerGroupSettings consumerSettings(String groupId) {
        var groupConfigs =
                store.image().configs(new ConfigResource(ConfigResource.Type.GROUP, groupId));
        return groupConfigs.isEmpty()
                ? settings.consumers()
                : settings.consumers().withOverrides(groupConfigs);
    }

    // ---- administration ----

    List<RebalanceEvent> rebalanceHistory(String groupId) {
        return recorder.rebalanceHistory(groupId);
    }

    CompletableFuture<Errors> delete(String groupId) {
        var entry = runtime.get(groupId);
        if (!exists(entry)) {
            runtime.unloadOrSchedule(entry);
            return CompletableFuture.completedFuture(Errors.GROUP_ID_NOT_FOUND);
        }
        return delete(entry);
    }

    CompletableFuture<Errors> delete(GroupEntry entry) {
        var error = entry.group.delete();
        if (error != Errors.NONE) {
            runtime.unloadOrSchedule(entry);
            return CompletableFuture.completedFuture(error);
        }
        return stateWriter
                .delete(entry)
                .thenApply(outcome ->
                        outcome instanceof Outcome.Rejected(var rejection, _)
                                ? rejection
                                : Errors.NONE);
    }

    Optional<GroupView> describe(String groupId) {
        return read(
                groupId,
                entry -> exists(entry) ? Optional.of(entry.group.view()) : Optional.empty());
    }

    <T> T read(String groupId, Function<GroupEntry, T> reader) {
        var entry = runtime.get(groupId);
        var result = reader.apply(entry);
        runtime.unloadOrSchedule(entry);
        return result;
    }

    /// Describes the groups whose state in memory may be newer than in the store.
    List<GroupView> activeViews() {
        return runtime.all().stream()
                .filter(entry -> entry.hasCommandsInFlight() || !entry.group.isIdle())
                .map(entry -> entry.group.view())
                .toList();
    }

    /// Returns the ids of all loaded groups, including idle ones that an offset commit has loaded.
    Set<String> loadedIds() {
        return runtime.all().stream().map(GroupEntry::id).collect(Collectors.toSet());
    }

    // ---- runtime callbacks ----

    /// Loads a group. Its members keep their generation, and their sessions restart.
    @Override
    public GroupEntry restore(String groupId, int coordinatorEpoch) {
        return new GroupEntry(load(groupId), coordinatorEpoch);
    }

    @Override
    public void onTimer(GroupEntry entry) {
        switch (entry.group) {
            case ClassicGroup group -> step(entry, group, new GroupEvent.Tick());
            case ConsumerGroupAdapter adapter -> consumerGroups.expire(entry, adapter);
        }
    }

    @Override
    public void onResigned(GroupEntry entry) {
        switch (entry.group) {
            case ClassicGroup group -> step(entry, group, new GroupEvent.Resign());
            case ConsumerGroupAdapter adapter ->
                    adapter.deferredResponses().fail(notCoordinator(entry.id()));
        }
    }

    @Override
    public RuntimeException notCoordinator(String groupId) {
        return GroupEntry.notCoordinator(groupId);
    }

    // ---- group types ----

    /// Returns the group for a JoinGroup request. An empty consumer group is converted to a classic
    /// group, but only once its empty state is saved; otherwise reloading the group would restore
    /// the members that have left.
    private GroupEntry entryToJoin(String groupId) {
        var entry = runtime.get(groupId);
        return entry.group instanceof ConsumerGroupAdapter adapter
                        && adapter.isEmpty()
                        && entry.isSaved()
                ? replace(entry, classicSuccessor(adapter))
                : entry;
    }

    /// Replaces a group with one of the other type.
    GroupEntry replace(GroupEntry entry, Group successor) {
        return runtime.replace(entry, new GroupEntry(successor, entry.coordinatorEpoch()));
    }

    /// Creates an empty classic group whose generation continues from the consumer group's epoch.
    private ClassicGroup classicSuccessor(ConsumerGroupAdapter before) {
        var saved =
                new GroupImage(
                        before.groupId(),
                        before.generation(),
                        ClassicSubscriptions.CONSUMER,
                        null,
                        null,
                        nowMs.getAsLong(),
                        List.of());
        return ClassicGroup.restored(saved, settings, nowMs.getAsLong());
    }

    ConsumerGroupAdapter adapt(ConsumerGroup group) {
        return new ConsumerGroupAdapter(group);
    }

    private Group load(String groupId) {
        var image = store.image();
        var consumerGroup = image.consumerGroup(groupId);
        if (consumerGroup != null) {
            recordLoad(groupId, consumerGroup.epoch(), consumerGroup.members().size());
            var groupConfigs = consumerSettings(groupId);
            return adapt(ConsumerGroup.restored(consumerGroup, groupConfigs, nowMs.getAsLong()));
        }
        var saved = image.group(groupId);
        if (saved == null) {
            return ClassicGroup.empty(groupId, settings, nowMs.getAsLong());
        }
        recordLoad(groupId, saved.generation(), saved.members().size());
        return ClassicGroup.restored(saved, settings, nowMs.getAsLong());
    }

    /// A group with members is never unloaded by its coordinator, so loading one means that the
    /// coordinator has changed.
    private void recordLoad(String groupId, int epoch, int memberCount) {
        if (memberCount > 0) {
            recorder.onLoaded(groupId, epoch, memberCount, nowMs.getAsLong());
        }
    }

    /// Returns true if the group has or had members, or has committed or pending offsets.
    boolean exists(GroupEntry entry) {
        var groupId = entry.id();
        return entry.group.generation() > 0
                || !entry.group.isIdle()
                || entry.hasCommandsInFlight()
                || store.image().group(groupId) != null
                || store.image().consumerGroup(groupId) != null
                || store.image().transactions().hasPendingOffsets(groupId)
                || !store.offsets().all(groupId).isEmpty();
    }
}
