package io.moldau.broker.group;

import io.moldau.broker.coordinator.CommandWriter;
import io.moldau.broker.coordinator.CoordinatorOwnership;
import io.moldau.broker.coordinator.CoordinatorRuntime;
import io.moldau.broker.coordinator.CoordinatorStateMachine;
import io.moldau.broker.coordinator.SerialExecutor;
import io.moldau.broker.group.classic.ClassicRequestHandler;
import io.moldau.broker.group.classic.GroupEvent;
import io.moldau.broker.group.common.GroupContext;
import io.moldau.broker.group.common.GroupEntry;
import io.moldau.broker.group.common.GroupStateWriter;
import io.moldau.broker.group.common.GroupTypes;
import io.moldau.broker.group.common.GroupView;
import io.moldau.broker.group.common.RebalanceRecorder;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.metadata.MetadataStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.protocol.Errors;

/// The groups that share one serial executor, and the processors of their requests.
///
/// Must be called on [#executor()]. A group stays loaded while it has members or commands in
/// flight. Other groups exist only in the store and are loaded on demand.
final class GroupCoordinatorShard implements CoordinatorStateMachine<GroupEntry> {
    private final SerialExecutor executor;
    private final CoordinatorRuntime<GroupEntry> runtime;
    private final GroupContext context;
    private final GroupOffsetProcessor offsetProcessor;

    GroupCoordinatorShard(
            SerialExecutor executor,
            CoordinatorOwnership ownership,
            MetadataStore store,
            GroupTypes types,
            Supplier<GroupCoordinatorSettings> settings,
            LongSupplier nowMs,
            LongSupplier wallMs) {
        this.executor = executor;
        this.runtime = new CoordinatorRuntime<>(this, ownership, executor, nowMs);
        var commandWriter = new CommandWriter<>(runtime, executor, store);
        var recorder = new RebalanceRecorder(wallMs);
        var stateWriter = new GroupStateWriter(runtime, commandWriter, recorder);
        this.context =
                new GroupContext(
                        runtime, commandWriter, stateWriter, recorder, store, types, nowMs);
        this.offsetProcessor = new GroupOffsetProcessor(context, ownership, settings);
    }

    /// May be called from any thread.
    SerialExecutor executor() {
        return executor;
    }

    CoordinatorRuntime<GroupEntry> runtime() {
        return runtime;
    }

    GroupContext context() {
        return context;
    }

    GroupOffsetProcessor offsetProcessor() {
        return offsetProcessor;
    }

    void onSettingsChanged() {
        runtime.all().forEach(GroupEntry::onSettingsChanged);
    }

    /// @throws GroupIdNotFoundException if the group's type does not support the classic protocol
    void onClassicRequest(String groupId, GroupEvent request) {
        var entry = runtime.get(groupId);
        if (entry instanceof ClassicRequestHandler handler) {
            handler.onClassicRequest(request);
        } else {
            runtime.unloadOrSchedule(entry);
            throw new GroupIdNotFoundException(
                    "Group %s does not support the classic protocol.".formatted(groupId));
        }
    }

    // ---- administration ----

    List<RebalanceEvent> rebalanceHistory(String groupId) {
        return context.recorder().rebalanceHistory(groupId);
    }

    CompletableFuture<Errors> delete(String groupId) {
        var entry = runtime.get(groupId);
        if (!context.hasStateToDelete(entry)) {
            runtime.unloadOrSchedule(entry);
            return CompletableFuture.completedFuture(Errors.GROUP_ID_NOT_FOUND);
        }
        return context.stateWriter().delete(entry);
    }

    Optional<GroupView> describe(String groupId) {
        return context.read(
                groupId,
                entry ->
                        context.exists(entry)
                                ? Optional.of(entry.group().view())
                                : Optional.empty());
    }

    /// Describes the groups whose state in memory may be newer than in the store.
    List<GroupView> activeViews() {
        return runtime.all().stream()
                .filter(entry -> entry.hasCommandsInFlight() || !entry.group().isIdle())
                .map(entry -> entry.group().view())
                .toList();
    }

    /// Returns the ids of all loaded groups, including idle ones that an offset commit has loaded.
    Set<String> loadedIds() {
        return runtime.all().stream().map(GroupEntry::id).collect(Collectors.toSet());
    }

    // ---- runtime callbacks ----

    @Override
    public GroupEntry restore(String groupId, int coordinatorEpoch) {
        var image = context.store().image();
        return context.types()
                .of(groupId, image)
                .restore(groupId, image, coordinatorEpoch, context);
    }

    @Override
    public void onTimer(GroupEntry entry) {
        entry.onTimer();
    }

    @Override
    public void onResigned(GroupEntry entry) {
        entry.onResigned();
    }

    @Override
    public RuntimeException notCoordinator(String groupId) {
        return GroupEntry.notCoordinator(groupId);
    }
}
