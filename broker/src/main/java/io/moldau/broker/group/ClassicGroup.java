package io.moldau.broker.group;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.GroupAnswer.Alive;
import io.moldau.broker.group.GroupAnswer.Synced;
import io.moldau.broker.group.GroupEvent.Heartbeat;
import io.moldau.broker.group.GroupEvent.Join;
import io.moldau.broker.group.GroupEvent.Leave;
import io.moldau.broker.group.GroupEvent.NotSaved;
import io.moldau.broker.group.GroupEvent.Saved;
import io.moldau.broker.group.GroupEvent.Sync;
import io.moldau.broker.group.GroupEvent.Tick;
import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Cause.Kind;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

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
    static final String TYPE = "classic";

    private final GroupState state;
    private final JoinRules joins;
    private final LeaveRules leaves;

    private ClassicGroup(GroupState state) {
        this.state = state;
        this.joins = new JoinRules(state);
        this.leaves = new LeaveRules(state);
    }

    /// Creates a new, empty group.
    public static ClassicGroup empty(String groupId, GroupSettings settings, long nowMs) {
        return new ClassicGroup(new GroupState(groupId, settings, nowMs));
    }

    /// Restores a group from its saved state. Its members continue without a rebalance.
    public static ClassicGroup restored(GroupImage saved, GroupSettings settings, long nowMs) {
        return new ClassicGroup(GroupState.restored(saved, settings, nowMs));
    }

    /// Creates a classic group from a downgraded consumer group. The members must rejoin for a new
    /// generation, and may commit offsets until then.
    ///
    /// @param saved the group's state, which has no leader
    /// @param generations the current generation of each member, by member id
    static ClassicGroup movedOver(
            GroupImage saved,
            Map<String, Integer> generations,
            GroupSettings settings,
            long nowMs) {
        var group = restored(saved, settings, nowMs);
        group.roster().forEach(member -> member.formerGeneration(generations.get(member.id())));
        return group;
    }

    /// Applies new settings, which take effect in the next step.
    @Override
    public void obey(GroupSettings changed) {
        state.obey(changed);
    }

    /// Processes one event. The caller performs the returned effects in order.
    public List<GroupEffect> step(GroupEvent event, long nowMs) {
        int generationBefore = state.generation();
        switch (event) {
            case Join join -> joins.onJoin(join, nowMs);
            case Sync sync -> onSync(sync, nowMs);
            case Heartbeat beat -> state.answer(beat.caller(), new Alive(onHeartbeat(beat, nowMs)));
            case Leave leave -> leaves.onLeave(leave, nowMs);
            case Tick() -> onTick(nowMs);
            case GroupEvent.Resign() -> state.toDead(Errors.NOT_COORDINATOR);
            case GroupEvent.GiveWay() -> state.toDead(Errors.REBALANCE_IN_PROGRESS);
            case Saved(var saveId) -> onSaved(saveId, nowMs);
            case NotSaved(var saveId, var error) -> onNotSaved(saveId, error, nowMs);
        }
        state.checkSound(generationBefore);
        return state.takeEffects();
    }

    /// Returns the time by which the next [Tick] is due, or [Long#MAX_VALUE] if no timeout is
    /// pending.
    @Override
    public long wakeAtMs() {
        return state.wakeAtMs();
    }

    private void onTick(long nowMs) {
        state.forgetWake();
        leaves.expire(nowMs);
    }

    // ---- SyncGroup ----

    private void onSync(Sync sync, long nowMs) {
        var error = refusal(sync);
        if (error != Errors.NONE) {
            state.answer(sync.caller(), Synced.refused(error));
            return;
        }
        var member = state.roster().get(sync.memberId());
        switch (state.phase()) {
            case Phase.Empty() ->
                    state.answer(sync.caller(), Synced.refused(Errors.UNKNOWN_MEMBER_ID));
            case Phase.Gathering _, Phase.Preparing _ ->
                    state.answer(sync.caller(), Synced.refused(Errors.REBALANCE_IN_PROGRESS));
            case Phase.Completing completing -> {
                state.parkSync(member, sync.caller());
                synced(member);
                if (state.roster().isLeader(member) && !completing.saving()) {
                    onAssignment(sync.assignments(), nowMs);
                }
            }
            case Phase.Stable() -> {
                synced(member);
                state.renewSession(member, nowMs);
                state.answer(sync.caller(), state.assignmentOf(member));
            }
            case Phase.Dead() ->
                    state.answer(sync.caller(), Synced.refused(Errors.COORDINATOR_NOT_AVAILABLE));
        }
    }

    private Errors refusal(Sync sync) {
        if (state.phase() instanceof Phase.Dead) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        var error = state.roster().check(sync.memberId(), sync.instanceId());
        if (error != Errors.NONE) {
            return error;
        }
        if (!isCurrent(sync.memberId(), sync.generation())) {
            return Errors.ILLEGAL_GENERATION;
        }
        return contradicts(sync.protocolType(), state.protocolType())
                        || contradicts(sync.protocolName(), state.protocolName())
                ? Errors.INCONSISTENT_GROUP_PROTOCOL
                : Errors.NONE;
    }

    /// If a request names a protocol type or name, it must match the group's (KIP-559).
    private static boolean contradicts(Optional<String> said, Optional<String> known) {
        return said.isPresent() && known.isPresent() && !said.equals(known);
    }

    private void synced(Member member) {
        member.owesSync(false);
        if (state.roster().members().stream().noneMatch(Member::owesSync)) {
            state.syncDeadlineMs(GroupState.NEVER);
        }
    }

    /// Saves the leader's assignment. Members receive it only once it is durable, so that no member
    /// has an assignment that is lost when the coordinator restarts.
    private void onAssignment(Map<String, ByteString> assignments, long nowMs) {
        long bytes = 0;
        for (var member : state.roster().members()) {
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
            state.phase(new Phase.Completing(state.save()));
        }
    }

    private void assignmentFailed(Errors error, String cause, long nowMs) {
        state.clearAssignments(error);
        state.prepareRebalance(List.of(Cause.of(Kind.OTHER, cause)), nowMs);
    }

    private void onSaved(long saveId, long nowMs) {
        var waiting = state.takeUntilSaved(saveId);
        if (waiting != null) {
            state.answer(waiting.caller(), waiting.answer());
        } else if (isSaving(saveId)) {
            state.toStable(nowMs);
        }
    }

    private void onNotSaved(long saveId, Errors error, long nowMs) {
        var waiting = state.takeUntilSaved(saveId);
        if (waiting != null) {
            state.answer(waiting.caller(), GroupAnswer.Joined.refused(error, ""));
        } else if (isSaving(saveId)) {
            assignmentFailed(error, "the assignment could not be saved", nowMs);
        }
    }

    private boolean isSaving(long saveId) {
        return state.phase() instanceof Phase.Completing(var saving) && saving == saveId;
    }

    // ---- heartbeats and commits ----

    private boolean isCurrent(String memberId, int generation) {
        return state.roster().get(memberId).isIn(generation, state.generation());
    }

    private Errors onHeartbeat(Heartbeat beat, long nowMs) {
        if (state.phase() instanceof Phase.Dead) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        var error = state.roster().check(beat.memberId(), beat.instanceId());
        if (error == Errors.NONE && !isCurrent(beat.memberId(), beat.generation())) {
            error = Errors.ILLEGAL_GENERATION;
        }
        if (error != Errors.NONE) {
            return error;
        }
        state.renewSession(state.roster().get(beat.memberId()), nowMs);
        return switch (state.phase()) {
            case Phase.Gathering _, Phase.Preparing _ -> Errors.REBALANCE_IN_PROGRESS;
            case Phase.Empty(), Phase.Stable(), Phase.Dead() -> Errors.NONE;
            case Phase.Completing _ -> Errors.NONE; // Members also heartbeat during the sync phase.
        };
    }

    /// Validates an offset commit and renews the member's session.
    ///
    /// @param memberId empty for a client that assigns partitions manually
    /// @param generation -1 for a client that assigns partitions manually
    public Errors admitCommit(
            String memberId, Optional<String> instanceId, int generation, long nowMs) {
        var error = validateCommitter(memberId, instanceId, generation);
        if (error != Errors.NONE || state.phase() instanceof Phase.Empty) {
            return error;
        }
        if (state.phase() instanceof Phase.Completing) {
            return Errors.REBALANCE_IN_PROGRESS;
        }
        state.renewSession(state.roster().get(memberId), nowMs);
        return Errors.NONE;
    }

    /// Producers treat REBALANCE_IN_PROGRESS as fatal, and their requests do not show that the
    /// consumer is alive.
    @Override
    public Errors admitTransactionalCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs) {
        return validateCommitter(memberId, instanceId, generation);
    }

    private Errors validateCommitter(String memberId, Optional<String> instanceId, int generation) {
        if (state.phase() instanceof Phase.Dead) {
            return Errors.COORDINATOR_NOT_AVAILABLE;
        }
        if (generation < 0 && state.phase() instanceof Phase.Empty) {
            return Errors.NONE;
        }
        if (generation < 0 && memberId.isEmpty() && instanceId.isEmpty()) {
            return Errors.UNKNOWN_MEMBER_ID; // A group with members accepts only their commits.
        }
        var error = state.roster().check(memberId, instanceId);
        if (error != Errors.NONE) {
            return error;
        }
        return isCurrent(memberId, generation) ? Errors.NONE : Errors.ILLEGAL_GENERATION;
    }

    @Override
    public Errors admitCommit(
            CommitOffsets commit,
            String memberId,
            Optional<String> instanceId,
            int generation,
            long nowMs) {
        return admitCommit(memberId, instanceId, generation, nowMs);
    }

    // ---- deletion ----

    @Override
    public Errors delete() {
        return switch (state.phase()) {
            case Phase.Dead() -> Errors.GROUP_ID_NOT_FOUND;
            case Phase.Empty() -> {
                state.toDead(Errors.NOT_COORDINATOR);
                yield Errors.NONE;
            }
            case Phase.Gathering _, Phase.Preparing _ -> Errors.NON_EMPTY_GROUP;
            case Phase.Completing _ -> Errors.NON_EMPTY_GROUP;
            case Phase.Stable() -> Errors.NON_EMPTY_GROUP;
        };
    }

    @Override
    public Errors admitOffsetDelete() {
        return switch (state.phase()) {
            case Phase.Dead() -> Errors.GROUP_ID_NOT_FOUND;
            case Phase.Empty() -> Errors.NONE;
            case Phase.Gathering _, Phase.Preparing _ -> onlyForConsumers();
            case Phase.Completing _ -> onlyForConsumers();
            case Phase.Stable() -> onlyForConsumers();
        };
    }

    /// The subscriptions of other protocol types cannot be parsed.
    private Errors onlyForConsumers() {
        return isConsumer() ? Errors.NONE : Errors.NON_EMPTY_GROUP;
    }

    private boolean isConsumer() {
        return state.protocolType().equals(Optional.of(Subscriptions.CONSUMER));
    }

    /// Returns true if a member subscribes to the topic, or if the members are consumers whose
    /// subscriptions are malformed or not known yet.
    @Override
    public boolean reads(String topic) {
        return state.roster().size() > 0
                && state.subscribedTopics()
                        .map(topics -> topics.contains(topic))
                        .orElse(isConsumer());
    }

    // ---- views ----

    @Override
    public boolean isIdle() {
        return state.phase() instanceof Phase.Empty && state.roster().pending().isEmpty();
    }

    @Override
    public boolean isEmpty() {
        return state.phase() instanceof Phase.Empty;
    }

    @Override
    public boolean isDead() {
        return state.phase() instanceof Phase.Dead;
    }

    @Override
    public boolean isStable() {
        return state.phase() instanceof Phase.Stable;
    }

    /// Returns Kafka's name for the group's state, such as `PreparingRebalance`.
    public String stateName() {
        return state.phase().shownAs();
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

    public Optional<String> leaderId() {
        return state.roster().leaderId();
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
    Collection<Member> roster() {
        return state.roster().members();
    }

    /// Returns the members. Their metadata and assignments are valid only while [#isStable()].
    public List<GroupImage.Member> members() {
        return state.image().members();
    }

    @Override
    public GroupView view() {
        return new GroupView(
                groupId(),
                TYPE,
                stateName(),
                protocolType().orElse(""),
                protocolName().orElse(""),
                isStable(),
                members());
    }

    /// Returns the number of member ids that were issued and not yet used.
    int pendingMemberCount() {
        return state.roster().pending().size();
    }
}
