package io.moldau.broker.group.classic;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.classic.GroupResponse.JoinGroupResult;
import io.moldau.broker.group.classic.GroupResponse.JoinedMember;
import io.moldau.broker.group.classic.GroupResponse.SyncGroupResult;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.metadata.GroupImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The state of a classic group and its transitions: prepare a rebalance, form a generation, become
/// stable.
///
/// [ClassicJoinProcessor], [ClassicLeaveProcessor] and [ClassicGroup] validate the requests. This
/// class keeps the members, the phase and the deferred requests consistent.
final class ClassicGroupState {
    static final long NEVER = Long.MAX_VALUE;

    /// The number of reasons that are recorded for one rebalance. Further reasons are only counted.
    static final int REASONS_MAX = 8;

    private final String groupId;
    private ClassicGroupSettings settings;
    private final ClassicGroupMembers members = new ClassicGroupMembers();
    private List<GroupEffect> effects = new ArrayList<>();

    /// Responses that wait for a save, by save id. A static member receives its new member id only
    /// once that is durable.
    private final Map<Long, GroupEffect.Respond> responsesAwaitingSave = new HashMap<>();

    private ClassicGroupPhase phase = new ClassicGroupPhase.Empty();
    private int generation;
    private Optional<String> protocolType = Optional.empty();
    private Optional<String> protocolName = Optional.empty();

    /// The topics that the members of this generation subscribe to; empty unless all are consumers
    /// with a valid subscription.
    private Optional<Set<String>> subscribedTopics = Optional.empty();

    private long stateSinceMs;
    private long syncDeadlineMs = NEVER;
    private long lastSaveId;
    private long wakeAtMs = NEVER;
    private final List<RebalanceReason> reasons = new ArrayList<>();
    private int omittedReasons;

    ClassicGroupState(String groupId, ClassicGroupSettings settings, long nowMs) {
        this.groupId = groupId;
        this.settings = settings;
        this.stateSinceMs = nowMs;
    }

    /// Restores a group from its saved state. Members keep their generation and assignment, and
    /// their sessions restart.
    static ClassicGroupState restored(GroupImage saved, ClassicGroupSettings settings, long nowMs) {
        var state = new ClassicGroupState(saved.groupId(), settings, saved.stateTimestampMs());
        state.generation = saved.generation();
        state.protocolType = Optional.of(saved.protocolType()).filter(type -> !type.isEmpty());
        state.protocolName = Optional.ofNullable(saved.protocolName());
        for (var image : saved.members()) {
            var member = new ClassicGroupMember(image, state.protocolName.orElse(""));
            state.members.add(member);
            state.renewSession(member, nowMs);
        }
        if (!saved.members().isEmpty()) {
            state.members.setLeader(saved.leaderId());
            state.phase = new ClassicGroupPhase.Stable();
            state.updateSubscribedTopics();
            if (saved.leaderId() == null) {
                var text = "downgraded to a classic group: the last consumer protocol member left";
                state.prepareRebalance(List.of(RebalanceReason.of(Kind.PROTOCOL, text)), nowMs);
            }
        }
        return state;
    }

    GroupImage image() {
        var protocol = protocolName.orElse("");
        return new GroupImage(
                groupId,
                generation,
                protocolType.orElse(""),
                protocolName.orElse(null),
                members.leaderId().orElse(null),
                stateSinceMs,
                members.all().stream().map(member -> member.toImage(protocol)).toList());
    }

    // ---- transitions ----

    /// Starts a rebalance, in which all members must rejoin.
    void prepareRebalance(List<RebalanceReason> newReasons, long nowMs) {
        newReasons.forEach(this::addReason);
        if (phase instanceof ClassicGroupPhase.CompletingRebalance) {
            clearAssignments(Errors.REBALANCE_IN_PROGRESS);
        }
        syncDeadlineMs = NEVER;
        members.all().forEach(member -> member.syncPending(false));
        stateSinceMs = nowMs;
        if (phase instanceof ClassicGroupPhase.Empty) {
            beginInitialDelay(nowMs);
        } else {
            long deadlineMs = nowMs + members.maxRebalanceTimeoutMs();
            phase = new ClassicGroupPhase.PreparingRebalance(nowMs, deadlineMs);
            wakeBy(deadlineMs);
            maybeCompleteJoin(nowMs);
        }
    }

    private void beginInitialDelay(long nowMs) {
        long delayMs = settings.initialRebalanceDelayMs();
        long remainingMs = Math.max(members.maxRebalanceTimeoutMs() - delayMs, 0);
        phase =
                new ClassicGroupPhase.InitialRebalanceDelay(
                        nowMs, nowMs + delayMs, remainingMs, false);
        wakeBy(nowMs + delayMs);
        if (delayMs <= 0) {
            completeJoin(nowMs);
        }
    }

    /// Completes the join phase if all members have rejoined. This does not apply during the
    /// initial rebalance delay, which waits for members that are not known yet.
    void maybeCompleteJoin(long nowMs) {
        if (phase instanceof ClassicGroupPhase.PreparingRebalance && members.allRejoined()) {
            completeJoin(nowMs);
        }
    }

    /// Completes the join phase, because all members have rejoined or the deadline has passed.
    void completeJoin(long nowMs) {
        for (var member : members.snapshot()) {
            if (!member.hasRejoined() && !member.isStatic()) {
                members.remove(member);
                addReason(
                        member.rebalanceReason(
                                Kind.STOPPED_POLLING,
                                "did not rejoin within %s ms"
                                        .formatted(member.rebalanceTimeoutMs())));
            }
        }
        if (members.size() == 0) {
            toEmpty(nowMs);
        } else if (members.electRejoinedLeader()) {
            toCompleting(nowMs);
        } else {
            // Only static members remain and none has rejoined. Keep waiting: only the session
            // timeout removes them.
            long deadlineMs = nowMs + Math.max(1, members.maxRebalanceTimeoutMs());
            phase = new ClassicGroupPhase.PreparingRebalance(phaseSinceMs(nowMs), deadlineMs);
            wakeBy(deadlineMs);
        }
    }

    private void toEmpty(long nowMs) {
        long tookMs = nowMs - phaseSinceMs(nowMs);
        generation++;
        protocolName = Optional.empty();
        subscribedTopics = Optional.empty();
        phase = new ClassicGroupPhase.Empty();
        stateSinceMs = nowMs;
        emitRebalanced(tookMs);
        save();
    }

    private void toCompleting(long nowMs) {
        long tookMs = nowMs - phaseSinceMs(nowMs);
        generation++;
        protocolName = Optional.of(members.selectProtocol());
        updateSubscribedTopics();
        phase =
                new ClassicGroupPhase.CompletingRebalance(
                        ClassicGroupPhase.CompletingRebalance.NOT_SAVING);
        stateSinceMs = nowMs;
        syncDeadlineMs = nowMs + Math.max(1, members.maxRebalanceTimeoutMs());
        wakeBy(syncDeadlineMs);
        emitRebalanced(tookMs);
        for (var member : members.all()) {
            member.clearFormerGeneration();
            if (member.hasRejoined()) {
                member.onJoinedGeneration();
                respondToJoin(member, joinResult(member, members.isLeader(member), false));
                renewSession(member, nowMs);
            }
        }
    }

    /// Sends the members their assignments, which are now durable.
    void toStable(long nowMs) {
        phase = new ClassicGroupPhase.Stable();
        stateSinceMs = nowMs;
        for (var member : members.all()) {
            respondToSync(member, syncResult(member), nowMs);
        }
    }

    /// Discards the assignments and fails the deferred SyncGroup requests.
    void clearAssignments(Errors error) {
        for (var member : members.all()) {
            member.assignment(ByteString.EMPTY);
            respondToSync(member, SyncGroupResult.rejected(error));
        }
    }

    /// Marks the group as dead and fails all deferred requests, so that the clients retry.
    void toDead(Errors error) {
        phase = new ClassicGroupPhase.Dead();
        for (var member : members.all()) {
            respondToJoin(member, JoinGroupResult.rejected(error, member.id()));
            respondToSync(member, SyncGroupResult.rejected(error));
        }
        for (var deferred : responsesAwaitingSave.values()) {
            respond(deferred.caller(), JoinGroupResult.rejected(error, ""));
        }
        responsesAwaitingSave.clear();
    }

    // ---- members ----

    void addAndRebalance(
            ClassicGroupMember member, Caller caller, RebalanceReason reason, long nowMs) {
        members.add(member);
        deferJoin(member, caller, nowMs);
        if (phase instanceof ClassicGroupPhase.InitialRebalanceDelay initialDelay
                && generation == 0) {
            phase = initialDelay.withNewMember();
        }
        startOrContinueRebalance(List.of(reason), nowMs);
    }

    /// Replaces a static member with `replacement`, and fences the requests of the old member id.
    void replaceStaticMember(ClassicGroupMember old, ClassicGroupMember replacement) {
        respondToJoin(old, JoinGroupResult.rejected(Errors.FENCED_INSTANCE_ID, old.id()));
        respondToSync(old, SyncGroupResult.rejected(Errors.FENCED_INSTANCE_ID));
        replacement.inherit(old);
        members.replace(old, replacement);
    }

    /// Removes a member and fails its deferred requests with `error`.
    void remove(ClassicGroupMember member, Errors error) {
        // Respond first: a member with a deferred join counts as rejoined, and that count must be
        // decremented exactly once.
        respondToJoin(member, JoinGroupResult.rejected(error, member.id()));
        respondToSync(member, SyncGroupResult.rejected(error));
        members.remove(member);
    }

    /// Starts a rebalance, or continues the current one, after members have joined, changed or
    /// left.
    void startOrContinueRebalance(List<RebalanceReason> newReasons, long nowMs) {
        switch (phase) {
            case ClassicGroupPhase.Empty(), ClassicGroupPhase.Stable() ->
                    prepareRebalance(newReasons, nowMs);
            case ClassicGroupPhase.CompletingRebalance _ -> prepareRebalance(newReasons, nowMs);
            case ClassicGroupPhase.InitialRebalanceDelay _,
                    ClassicGroupPhase.PreparingRebalance _ -> {
                newReasons.forEach(this::addReason);
                maybeCompleteJoin(nowMs);
            }
            case ClassicGroupPhase.Dead() -> {}
        }
    }

    void deferJoin(ClassicGroupMember member, Caller caller, long nowMs) {
        var previous = members.deferJoin(member, caller);
        if (previous != null) {
            respond(previous, JoinGroupResult.rejected(Errors.REBALANCE_IN_PROGRESS, member.id()));
        }
        renewSession(member, nowMs);
    }

    void deferSync(ClassicGroupMember member, Caller caller) {
        var previous = member.replaceDeferredSync(caller);
        if (previous != null) {
            respond(previous, SyncGroupResult.rejected(Errors.REBALANCE_IN_PROGRESS));
        }
    }

    void renewSession(ClassicGroupMember member, long nowMs) {
        member.renewSession(nowMs);
        wakeBy(member.deadlineMs());
    }

    // ---- responses ----

    JoinGroupResult joinResult(
            ClassicGroupMember member, boolean withMembers, boolean skipAssignment) {
        return joinResult(member.id(), members.leaderId().orElse(""), withMembers, skipAssignment);
    }

    JoinGroupResult joinResult(
            String memberId, String leaderId, boolean withMembers, boolean skipAssignment) {
        return new JoinGroupResult(
                Errors.NONE,
                memberId,
                generation,
                protocolType,
                protocolName,
                leaderId,
                skipAssignment,
                withMembers ? joinedMembers() : List.of());
    }

    private List<JoinedMember> joinedMembers() {
        var protocol = protocolName.orElse("");
        return members.all().stream()
                .map(m -> new JoinedMember(m.id(), m.instanceId(), m.metadata(protocol)))
                .toList();
    }

    SyncGroupResult syncResult(ClassicGroupMember member) {
        return new SyncGroupResult(Errors.NONE, protocolType, protocolName, member.assignment());
    }

    private void respondToJoin(ClassicGroupMember member, JoinGroupResult joined) {
        var caller = members.takeDeferredJoin(member);
        if (caller != null) {
            respond(caller, joined);
        }
    }

    private void respondToSync(ClassicGroupMember member, SyncGroupResult synced, long nowMs) {
        if (respondToSync(member, synced)) {
            renewSession(member, nowMs);
        }
    }

    private boolean respondToSync(ClassicGroupMember member, SyncGroupResult synced) {
        var caller = member.replaceDeferredSync(null);
        if (caller != null) {
            respond(caller, synced);
        }
        return caller != null;
    }

    void respond(Caller caller, GroupResponse response) {
        effects.add(new GroupEffect.Respond(caller, response));
    }

    /// Emits an effect that saves the current state, and returns its save id.
    long save() {
        long saveId = ++lastSaveId;
        effects.add(new GroupEffect.Save(saveId, image()));
        return saveId;
    }

    void respondOnceSaved(Caller caller, JoinGroupResult joined) {
        responsesAwaitingSave.put(save(), new GroupEffect.Respond(caller, joined));
    }

    /// @return the response that waited for this save, or `null`
    GroupEffect.@Nullable Respond takeResponseAwaitingSave(long saveId) {
        return responsesAwaitingSave.remove(saveId);
    }

    List<GroupEffect> takeEffects() {
        var taken = effects;
        effects = new ArrayList<>();
        return taken;
    }

    // ---- rebalance reasons ----

    private void addReason(RebalanceReason reason) {
        if (reasons.size() < REASONS_MAX) {
            reasons.add(reason);
        } else {
            omittedReasons++;
        }
    }

    private void emitRebalanced(long tookMs) {
        effects.add(
                new GroupEffect.Rebalanced(
                        generation,
                        members.size(),
                        protocolName.orElse(""),
                        members.leaderId().orElse(""),
                        tookMs,
                        List.copyOf(reasons),
                        omittedReasons));
        reasons.clear();
        omittedReasons = 0;
    }

    // ---- timer ----

    /// Makes the timer fire no later than `deadlineMs`. If a deadline is extended, the timer still
    /// fires early, which costs one scan of the members.
    void wakeBy(long deadlineMs) {
        wakeAtMs = Math.min(wakeAtMs, deadlineMs);
    }

    void clearWakeUp() {
        wakeAtMs = NEVER;
    }

    long wakeAtMs() {
        return wakeAtMs;
    }

    private long phaseSinceMs(long nowMs) {
        return switch (phase) {
            case ClassicGroupPhase.InitialRebalanceDelay initialDelay -> initialDelay.sinceMs();
            case ClassicGroupPhase.PreparingRebalance preparing -> preparing.sinceMs();
            case ClassicGroupPhase.Empty(), ClassicGroupPhase.Stable(), ClassicGroupPhase.Dead() ->
                    nowMs;
            case ClassicGroupPhase.CompletingRebalance _ -> nowMs;
        };
    }

    // ---- accessors ----

    private void updateSubscribedTopics() {
        subscribedTopics = ClassicSubscriptions.ofAll(protocolType, protocolName, members);
    }

    Optional<Set<String>> subscribedTopics() {
        return subscribedTopics;
    }

    void protocolType(String type) {
        protocolType = Optional.of(type);
    }

    void phase(ClassicGroupPhase next) {
        phase = next;
    }

    void syncDeadlineMs(long deadlineMs) {
        syncDeadlineMs = deadlineMs;
    }

    long syncDeadlineMs() {
        return syncDeadlineMs;
    }

    long stateSinceMs() {
        return stateSinceMs;
    }

    String groupId() {
        return groupId;
    }

    ClassicGroupSettings settings() {
        return settings;
    }

    void reconfigure(ClassicGroupSettings changed) {
        settings = changed;
    }

    ClassicGroupMembers members() {
        return members;
    }

    ClassicGroupPhase phase() {
        return phase;
    }

    int generation() {
        return generation;
    }

    Optional<String> protocolType() {
        return protocolType;
    }

    Optional<String> protocolName() {
        return protocolName;
    }
}
