package io.moldau.broker.group.classic;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.classic.GroupEvent.Heartbeat;
import io.moldau.broker.group.classic.GroupEvent.Join;
import io.moldau.broker.group.classic.GroupEvent.Leave;
import io.moldau.broker.group.classic.GroupEvent.NotSaved;
import io.moldau.broker.group.classic.GroupEvent.Saved;
import io.moldau.broker.group.classic.GroupEvent.Sync;
import io.moldau.broker.group.classic.GroupEvent.Tick;
import io.moldau.broker.group.classic.GroupResponse.HeartbeatResult;
import io.moldau.broker.group.classic.GroupResponse.SyncGroupResult;
import io.moldau.broker.group.common.Group;
import io.moldau.broker.group.common.GroupView;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A group that uses the classic protocol: in a rebalance all members join a new generation, and
/// the group leader computes the assignment.
///
/// This is a pure state machine. It takes an event and the time, and returns effects that the
/// caller performs in order. It starts no thread, reads no clock and never blocks. A request that
/// has to wait is kept as a [Caller], and a later step produces its response.
///
/// Times are monotonic milliseconds that start at the wall-clock time, so that a saved timestamp
/// remains meaningful after a restart.
public final class ClassicGroup implements Group {

    private final ClassicGroupState state;
    private final ClassicJoinProcessor joinProcessor;
    private final ClassicLeaveProcessor leaveProcessor;

    private ClassicGroup(ClassicGroupState state) {
        this.state = state;
        this.joinProcessor = new ClassicJoinProcessor(state);
        this.leaveProcessor = new ClassicLeaveProcessor(state);
    }

    /// Creates a new, empty group.
    public static ClassicGroup empty(String groupId, ClassicGroupSettings settings, long nowMs) {
        return new ClassicGroup(new ClassicGroupState(groupId, settings, nowMs));
    }

    /// Restores a group from its saved state. Its members continue without a rebalance.
    public static ClassicGroup restored(
            GroupImage saved, ClassicGroupSettings settings, long nowMs) {
        return new ClassicGroup(ClassicGroupState.restored(saved, settings, nowMs));
    }

    /// Creates a classic group from a downgraded consumer group. The members must rejoin for a new
    /// generation, and may commit offsets until then.
    ///
    /// @param saved the group's state, which has no leader
    /// @param generations the current generation of each member, by member id
    static ClassicGroup downgraded(
            GroupImage saved,
            Map<String, Integer> generations,
            ClassicGroupSettings settings,
            long nowMs) {
        var group = restored(saved, settings, nowMs);
        group.currentMembers()
                .forEach(member -> member.formerGeneration(generations.get(member.id())));
        return group;
    }

    /// Applies new settings, which take effect in the next step.
    void reconfigure(ClassicGroupSettings changed) {
        state.reconfigure(changed);
    }

    /// Processes one event. The caller performs the returned effects in order.
    public List<GroupEffect> step(GroupEvent event, long nowMs) {
        int generationBefore = state.generation();
        switch (event) {
            case Join join -> joinProcessor.onJoin(join, nowMs);
            case Sync sync -> onSync(sync, nowMs);
            case Heartbeat heartbeat ->
                    state.respond(
                            heartbeat.caller(), new HeartbeatResult(onHeartbeat(heartbeat, nowMs)));
            case Leave leave -> leaveProcessor.onLeave(leave, nowMs);
            case Tick() -> onTick(nowMs);
            case GroupEvent.Resign() -> state.toDead(Errors.NOT_COORDINATOR);
            case GroupEvent.Upgraded() -> state.toDead(Errors.REBALANCE_IN_PROGRESS);
            case Saved(var saveId) -> onSaved(saveId, nowMs);
            case NotSaved(var saveId, var error) -> onNotSaved(saveId, error, nowMs);
        }
        ClassicGroupInvariants.verify(state, generationBefore);
        return state.takeEffects();
    }

    /// Returns the time by which the next [Tick] is due, or [Long#MAX_VALUE] if no timeout is
    /// pending.
    @Override
    public long wakeAtMs() {
        return state.wakeAtMs();
    }

    private void onTick(long nowMs) {
        state.clearWakeUp();
        leaveProcessor.expire(nowMs);
    }

    // ---- SyncGroup ----

    private void onSync(Sync sync, long nowMs) {
        var error = validateSync(sync);
        if (error != Errors.NONE) {
            state.respond(sync.caller(), SyncGroupResult.rejected(error));
            return;
        }
        var member = state.members().get(sync.memberId());
        switch (state.phase()) {
            case ClassicGroupPhase.Empty() ->
                    state.respond(
                            sync.caller(), SyncGroupResult.rejected(Errors.UNKNOWN_MEMBER_ID));
            case ClassicGroupPhase.InitialRebalanceDelay _,
                    ClassicGroupPhase.PreparingRebalance _ ->
                    state.respond(
                            sync.caller(), SyncGroupResult.rejected(Errors.REBALANCE_IN_PROGRESS));
            case ClassicGroupPhase.CompletingRebalance completing -> {
                state.deferSync(member, sync.caller());
                onMemberSynced(member);
                if (state.members().isLeader(member) && !completing.isSaving()) {
                    onAssignment(sync.assignments(), nowMs);
                }
            }
            case ClassicGroupPhase.Stable() -> {
                onMemberSynced(member);
                state.renewSession(member, nowMs);
                state.respond(sync.caller(), state.syncResult(member));
            }
            case ClassicGroupPhase.Dead() ->
                    state.respond(
                            sync.caller(),
                            SyncGroupResult.rejected(Errors.COORDINATOR_NOT_AVAILABLE));
        }
    }

    private Errors validateSync(Sync sync) {
        if (state.phase() instanceof ClassicGroupPhase.Dead) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        var error = state.members().validateMember(sync.memberId(), sync.instanceId());
        if (error != Errors.NONE) {
            return error;
        }
        if (!isValidGeneration(sync.memberId(), sync.generation())) {
            return Errors.ILLEGAL_GENERATION;
        }
        return contradicts(sync.protocolType(), state.protocolType())
                        || contradicts(sync.protocolName(), state.protocolName())
                ? Errors.INCONSISTENT_GROUP_PROTOCOL
                : Errors.NONE;
    }

    /// If a request names a protocol type or name, it must match the group's (KIP-559).
    private static boolean contradicts(Optional<String> requested, Optional<String> actual) {
        return requested.isPresent() && actual.isPresent() && !requested.equals(actual);
    }

    private void onMemberSynced(ClassicGroupMember member) {
        member.syncPending(false);
        if (state.members().all().stream().noneMatch(ClassicGroupMember::syncPending)) {
            state.syncDeadlineMs(ClassicGroupState.NEVER);
        }
    }

    /// Saves the leader's assignment. Members receive it only once it is durable, so that no member
    /// has an assignment that is lost when the coordinator restarts.
    private void onAssignment(Map<String, ByteString> assignments, long nowMs) {
        long bytes = 0;
        for (var member : state.members().all()) {
            member.assignment(assignments.getOrDefault(member.id(), ByteString.EMPTY));
            bytes += member.assignment().size();
            bytes += member.metadata(state.protocolName().orElse("")).size();
        }
        if (bytes > state.settings().maxBytes()) {
            assignmentFailed(
                    Errors.UNKNOWN_SERVER_ERROR,
                    "the assignment is too large: " + state.settings().sizeExceeded(bytes),
                    nowMs);
        } else {
            state.phase(new ClassicGroupPhase.CompletingRebalance(state.save()));
        }
    }

    private void assignmentFailed(Errors error, String reason, long nowMs) {
        state.clearAssignments(error);
        state.prepareRebalance(List.of(RebalanceReason.of(Kind.OTHER, reason)), nowMs);
    }

    private void onSaved(long saveId, long nowMs) {
        var deferred = state.takeResponseAwaitingSave(saveId);
        if (deferred != null) {
            state.respond(deferred.caller(), deferred.response());
        } else if (isSaving(saveId)) {
            state.toStable(nowMs);
        }
    }

    private void onNotSaved(long saveId, Errors error, long nowMs) {
        var deferred = state.takeResponseAwaitingSave(saveId);
        if (deferred != null) {
            state.respond(deferred.caller(), GroupResponse.JoinGroupResult.rejected(error, ""));
        } else if (isSaving(saveId)) {
            assignmentFailed(error, "the assignment could not be saved", nowMs);
        }
    }

    private boolean isSaving(long saveId) {
        return state.phase() instanceof ClassicGroupPhase.CompletingRebalance(var saving)
                && saving == saveId;
    }

    // ---- heartbeats and commits ----

    private boolean isValidGeneration(String memberId, int generation) {
        return state.members().get(memberId).acceptsGeneration(generation, state.generation());
    }

    private Errors onHeartbeat(Heartbeat heartbeat, long nowMs) {
        if (state.phase() instanceof ClassicGroupPhase.Dead) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        var error = state.members().validateMember(heartbeat.memberId(), heartbeat.instanceId());
        if (error == Errors.NONE
                && !isValidGeneration(heartbeat.memberId(), heartbeat.generation())) {
            error = Errors.ILLEGAL_GENERATION;
        }
        if (error != Errors.NONE) {
            return error;
        }
        state.renewSession(state.members().get(heartbeat.memberId()), nowMs);
        return switch (state.phase()) {
            case ClassicGroupPhase.InitialRebalanceDelay _,
                    ClassicGroupPhase.PreparingRebalance _ ->
                    Errors.REBALANCE_IN_PROGRESS;
            case ClassicGroupPhase.Empty(), ClassicGroupPhase.Stable(), ClassicGroupPhase.Dead() ->
                    Errors.NONE;
            // Members also heartbeat during the sync phase.
            case ClassicGroupPhase.CompletingRebalance _ -> Errors.NONE;
        };
    }

    /// Validates an offset commit and renews the member's session.
    ///
    /// @param memberId empty for a client that assigns partitions manually
    /// @param generation -1 for a client that assigns partitions manually
    public Errors validateCommit(
            String memberId, Optional<String> instanceId, int generation, long nowMs) {
        var error = validateCommitter(memberId, instanceId, generation);
        if (error != Errors.NONE || state.phase() instanceof ClassicGroupPhase.Empty) {
            return error;
        }
        if (state.phase() instanceof ClassicGroupPhase.CompletingRebalance) {
            return Errors.REBALANCE_IN_PROGRESS;
        }
        state.renewSession(state.members().get(memberId), nowMs);
        return Errors.NONE;
    }

    /// Producers treat REBALANCE_IN_PROGRESS as fatal, and their requests do not show that the
    /// consumer is alive.
    @Override
    public Errors validateTransactionalCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs) {
        return validateCommitter(memberId, instanceId, generation);
    }

    private Errors validateCommitter(String memberId, Optional<String> instanceId, int generation) {
        if (state.phase() instanceof ClassicGroupPhase.Dead) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        if (generation < 0 && state.phase() instanceof ClassicGroupPhase.Empty) {
            return Errors.NONE;
        }
        if (generation < 0 && memberId.isEmpty() && instanceId.isEmpty()) {
            return Errors.UNKNOWN_MEMBER_ID; // A group with members accepts only their commits.
        }
        var error = state.members().validateMember(memberId, instanceId);
        if (error != Errors.NONE) {
            return error;
        }
        return isValidGeneration(memberId, generation) ? Errors.NONE : Errors.ILLEGAL_GENERATION;
    }

    @Override
    public Errors validateCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs) {
        return validateCommit(memberId, instanceId, generation, nowMs);
    }

    @Override
    public boolean usesMemberEpochs(String memberId) {
        return false;
    }

    @Override
    public Errors validateOffsetFetch(@Nullable String memberId, int memberEpoch) {
        return Errors.NONE;
    }

    // ---- deletion ----

    @Override
    public Errors delete() {
        return switch (state.phase()) {
            case ClassicGroupPhase.Dead() -> Errors.GROUP_ID_NOT_FOUND;
            case ClassicGroupPhase.Empty() -> {
                state.toDead(Errors.NOT_COORDINATOR);
                yield Errors.NONE;
            }
            case ClassicGroupPhase.InitialRebalanceDelay _,
                    ClassicGroupPhase.PreparingRebalance _ ->
                    Errors.NON_EMPTY_GROUP;
            case ClassicGroupPhase.CompletingRebalance _ -> Errors.NON_EMPTY_GROUP;
            case ClassicGroupPhase.Stable() -> Errors.NON_EMPTY_GROUP;
        };
    }

    @Override
    public Errors validateOffsetDelete() {
        return switch (state.phase()) {
            case ClassicGroupPhase.Dead() -> Errors.GROUP_ID_NOT_FOUND;
            case ClassicGroupPhase.Empty() -> Errors.NONE;
            case ClassicGroupPhase.InitialRebalanceDelay _,
                    ClassicGroupPhase.PreparingRebalance _ ->
                    requireConsumerProtocol();
            case ClassicGroupPhase.CompletingRebalance _ -> requireConsumerProtocol();
            case ClassicGroupPhase.Stable() -> requireConsumerProtocol();
        };
    }

    /// The subscriptions of other protocol types cannot be parsed.
    private Errors requireConsumerProtocol() {
        return isConsumer() ? Errors.NONE : Errors.NON_EMPTY_GROUP;
    }

    private boolean isConsumer() {
        return state.protocolType().equals(Optional.of(ClassicSubscriptions.CONSUMER));
    }

    /// Returns true if a member subscribes to the topic, or if the members are consumers whose
    /// subscriptions are malformed or not known yet.
    @Override
    public boolean isSubscribedTo(String topic) {
        return state.members().size() > 0
                && state.subscribedTopics()
                        .map(topics -> topics.contains(topic))
                        .orElse(isConsumer());
    }

    // ---- views ----

    @Override
    public boolean isIdle() {
        return state.phase() instanceof ClassicGroupPhase.Empty
                && state.members().pending().isEmpty();
    }

    @Override
    public boolean isEmpty() {
        return state.phase() instanceof ClassicGroupPhase.Empty;
    }

    @Override
    public boolean isDead() {
        return state.phase() instanceof ClassicGroupPhase.Dead;
    }

    @Override
    public boolean isStable() {
        return state.phase() instanceof ClassicGroupPhase.Stable;
    }

    /// Returns Kafka's name for the group's state, such as `PreparingRebalance`.
    public String stateName() {
        return state.phase().stateName();
    }

    @Override
    public long stateSinceMs() {
        return state.stateSinceMs();
    }

    @Override
    public String groupId() {
        return state.groupId();
    }

    @Override
    public int generation() {
        return state.generation();
    }

    @Override
    public Optional<String> protocolType() {
        return state.protocolType();
    }

    public Optional<String> protocolName() {
        return state.protocolName();
    }

    @Override
    public Optional<Set<String>> subscribedTopics() {
        return state.subscribedTopics();
    }

    /// Returns the group's state in the form in which it is saved. During a rebalance it represents
    /// neither the previous nor the next generation.
    GroupImage image() {
        return state.image();
    }

    /// Returns the members, including those that wait for their first generation.
    public Collection<ClassicGroupMember> currentMembers() {
        return state.members().all();
    }

    /// Returns the members. Their metadata and assignments are valid only while [#isStable()].
    public List<GroupImage.Member> members() {
        return state.image().members();
    }

    @Override
    public GroupView view() {
        return new GroupView(
                groupId(),
                GroupView.CLASSIC,
                stateName(),
                protocolType().orElse(""),
                protocolName().orElse(""),
                isStable(),
                members());
    }

    /// Returns the number of member ids that were issued and not yet used.
    int pendingMemberCount() {
        return state.members().pending().size();
    }
}
