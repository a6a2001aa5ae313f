package io.moldau.broker.group;

import static io.moldau.env.Invariant.check;

import com.google.protobuf.ByteString;
import io.moldau.broker.group.GroupAnswer.Joined;
import io.moldau.broker.group.GroupAnswer.JoinedMember;
import io.moldau.broker.group.GroupAnswer.Synced;
import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Cause.Kind;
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
/// [JoinRules], [LeaveRules] and [ClassicGroup] validate the requests. This class keeps the
/// members, the phase and the deferred requests consistent.
final class GroupState {
    static final long NEVER = Long.MAX_VALUE;

    /// The number of reasons that are recorded for one rebalance. Further reasons are only counted.
    private static final int CAUSES_TOLD = 8;

    private final String groupId;
    private GroupSettings settings;
    private final Roster roster = new Roster();
    private List<GroupEffect> effects = new ArrayList<>();

    /// Responses that wait for a save, by save id. A static member receives its new member id only
    /// once that is durable.
    private final Map<Long, GroupEffect.Answer> untilSaved = new HashMap<>();

    private Phase phase = new Phase.Empty();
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
    private final List<Cause> causes = new ArrayList<>();
    private int moreCauses;

    GroupState(String groupId, GroupSettings settings, long nowMs) {
        this.groupId = groupId;
        this.settings = settings;
        this.stateSinceMs = nowMs;
    }

    /// Restores a group from its saved state. Members keep their generation and assignment, and
    /// their sessions restart.
    static GroupState restored(GroupImage saved, GroupSettings settings, long nowMs) {
        var state = new GroupState(saved.groupId(), settings, saved.stateTimestampMs());
        state.generation = saved.generation();
        state.protocolType = Optional.of(saved.protocolType()).filter(type -> !type.isEmpty());
        state.protocolName = Optional.ofNullable(saved.protocolName());
        for (var image : saved.members()) {
            var member = new Member(image, state.protocolName.orElse(""));
            state.roster.add(member);
            state.renewSession(member, nowMs);
        }
        if (!saved.members().isEmpty()) {
            state.roster.appoint(saved.leaderId());
            state.phase = new Phase.Stable();
            state.noteSubscriptions();
            if (saved.leaderId() == null) {
                var why = "downgraded to a classic group: the last consumer protocol member left";
                state.prepareRebalance(List.of(Cause.of(Kind.PROTOCOL, why)), nowMs);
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
                roster.leaderId().orElse(null),
                stateSinceMs,
                roster.members().stream().map(member -> member.saved(protocol)).toList());
    }

    // ---- transitions ----

    /// Starts a rebalance, in which all members must rejoin.
    void prepareRebalance(List<Cause> why, long nowMs) {
        why.forEach(this::noteCause);
        if (phase instanceof Phase.Completing) {
            clearAssignments(Errors.REBALANCE_IN_PROGRESS);
        }
        syncDeadlineMs = NEVER;
        roster.members().forEach(member -> member.owesSync(false));
        stateSinceMs = nowMs;
        if (phase instanceof Phase.Empty) {
            gather(nowMs);
        } else {
            long deadlineMs = nowMs + roster.maxRebalanceTimeoutMs();
            phase = new Phase.Preparing(nowMs, deadlineMs);
            wakeBy(deadlineMs);
            completeJoinIfAllAreBack(nowMs);
        }
    }

    private void gather(long nowMs) {
        long delayMs = settings.initialRebalanceDelayMs();
        long remainingMs = Math.max(roster.maxRebalanceTimeoutMs() - delayMs, 0);
        phase = new Phase.Gathering(nowMs, nowMs + delayMs, remainingMs, false);
        wakeBy(nowMs + delayMs);
        if (delayMs <= 0) {
            completeJoin(nowMs);
        }
    }

    /// Completes the join phase if all members have rejoined. This does not apply during the
    /// initial rebalance delay, which waits for members that are not known yet.
    void completeJoinIfAllAreBack(long nowMs) {
        if (phase instanceof Phase.Preparing && roster.allRejoined()) {
            completeJoin(nowMs);
        }
    }

    /// Completes the join phase, because all members have rejoined or the deadline has passed.
    void completeJoin(long nowMs) {
        for (var member : roster.listed()) {
            if (!member.hasRejoined() && !member.isStatic()) {
                roster.remove(member);
                noteCause(
                        member.cause(
                                Kind.STOPPED_POLLING,
                                "did not rejoin within %s ms"
                                        .formatted(member.rebalanceTimeoutMs())));
            }
        }
        if (roster.size() == 0) {
            toEmpty(nowMs);
        } else if (roster.electRejoinedLeader()) {
            toCompleting(nowMs);
        } else {
            // Only static members remain and none has rejoined. Keep waiting: only the session
            // timeout removes them.
            long deadlineMs = nowMs + Math.max(1, roster.maxRebalanceTimeoutMs());
            phase = new Phase.Preparing(phaseSinceMs(nowMs), deadlineMs);
            wakeBy(deadlineMs);
        }
    }

    private void toEmpty(long nowMs) {
        long tookMs = nowMs - phaseSinceMs(nowMs);
        generation++;
        protocolName = Optional.empty();
        subscribedTopics = Optional.empty();
        phase = new Phase.Empty();
        stateSinceMs = nowMs;
        tell(tookMs);
        save();
    }

    private void toCompleting(long nowMs) {
        long tookMs = nowMs - phaseSinceMs(nowMs);
        generation++;
        protocolName = Optional.of(roster.selectProtocol());
        noteSubscriptions();
        phase = new Phase.Completing(Phase.Completing.NOT_SAVING);
        stateSinceMs = nowMs;
        syncDeadlineMs = nowMs + Math.max(1, roster.maxRebalanceTimeoutMs());
        wakeBy(syncDeadlineMs);
        tell(tookMs);
        for (var member : roster.members()) {
            member.forgetFormerGeneration();
            if (member.hasRejoined()) {
                member.joinedGeneration();
                answerJoin(member, currentGeneration(member, roster.isLeader(member), false));
                renewSession(member, nowMs);
            }
        }
    }

    /// Sends the members their assignments, which are now durable.
    void toStable(long nowMs) {
        phase = new Phase.Stable();
        stateSinceMs = nowMs;
        for (var member : roster.members()) {
            answerSync(member, assignmentOf(member), nowMs);
        }
    }

    /// Discards the assignments and fails the deferred SyncGroup requests.
    void clearAssignments(Errors error) {
        for (var member : roster.members()) {
            member.assignment(ByteString.EMPTY);
            answerSync(member, Synced.refused(error));
        }
    }

    /// Marks the group as dead and fails all deferred requests, so that the clients retry.
    void toDead(Errors error) {
        phase = new Phase.Dead();
        for (var member : roster.members()) {
            answerJoin(member, Joined.refused(error, member.id()));
            answerSync(member, Synced.refused(error));
        }
        for (var waiting : untilSaved.values()) {
            answer(waiting.caller(), Joined.refused(error, ""));
        }
        untilSaved.clear();
    }

    // ---- members ----

    void addAndRebalance(Member member, Caller caller, Cause why, long nowMs) {
        roster.add(member);
        parkJoin(member, caller, nowMs);
        if (phase instanceof Phase.Gathering gathering && generation == 0) {
            phase = gathering.joined();
        }
        rebalanceOrGoOn(List.of(why), nowMs);
    }

    /// Replaces a static member with `heir`, and fences the requests of the old member id.
    void fence(Member old, Member heir) {
        answerJoin(old, Joined.refused(Errors.FENCED_INSTANCE_ID, old.id()));
        answerSync(old, Synced.refused(Errors.FENCED_INSTANCE_ID));
        heir.inherit(old);
        roster.replace(old, heir);
    }

    /// Removes a member and fails its deferred requests with `error`.
    void remove(Member member, Errors error) {
        // Respond first: a member with a deferred join counts as rejoined, and that count must be
        // decremented exactly once.
        answerJoin(member, Joined.refused(error, member.id()));
        answerSync(member, Synced.refused(error));
        roster.remove(member);
    }

    /// Starts a rebalance, or continues the current one, after members have joined, changed or
    /// left.
    void rebalanceOrGoOn(List<Cause> why, long nowMs) {
        switch (phase) {
            case Phase.Empty(), Phase.Stable() -> prepareRebalance(why, nowMs);
            case Phase.Completing _ -> prepareRebalance(why, nowMs);
            case Phase.Gathering _, Phase.Preparing _ -> {
                why.forEach(this::noteCause);
                completeJoinIfAllAreBack(nowMs);
            }
            case Phase.Dead() -> {}
        }
    }

    void parkJoin(Member member, Caller caller, long nowMs) {
        var before = roster.parkJoin(member, caller);
        if (before != null) {
            answer(before, Joined.refused(Errors.REBALANCE_IN_PROGRESS, member.id()));
        }
        renewSession(member, nowMs);
    }

    void parkSync(Member member, Caller caller) {
        var before = member.replaceParkedSync(caller);
        if (before != null) {
            answer(before, Synced.refused(Errors.REBALANCE_IN_PROGRESS));
        }
    }

    void renewSession(Member member, long nowMs) {
        member.seen(nowMs);
        wakeBy(member.deadlineMs());
    }

    // ---- responses ----

    Joined currentGeneration(Member member, boolean withMembers, boolean skipAssignment) {
        return currentGeneration(
                member.id(), roster.leaderId().orElse(""), withMembers, skipAssignment);
    }

    Joined currentGeneration(
            String memberId, String leaderId, boolean withMembers, boolean skipAssignment) {
        return new Joined(
                Errors.NONE,
                memberId,
                generation,
                protocolType,
                protocolName,
                leaderId,
                skipAssignment,
                withMembers ? everybody() : List.of());
    }

    private List<JoinedMember> everybody() {
        var protocol = protocolName.orElse("");
        return roster.members().stream()
                .map(m -> new JoinedMember(m.id(), m.instanceId(), m.metadata(protocol)))
                .toList();
    }

    Synced assignmentOf(Member member) {
        return new Synced(Errors.NONE, protocolType, protocolName, member.assignment());
    }

    private void answerJoin(Member member, Joined joined) {
        var caller = roster.unparkJoin(member);
        if (caller != null) {
            answer(caller, joined);
        }
    }

    private void answerSync(Member member, Synced synced, long nowMs) {
        if (answerSync(member, synced)) {
            renewSession(member, nowMs);
        }
    }

    private boolean answerSync(Member member, Synced synced) {
        var caller = member.replaceParkedSync(null);
        if (caller != null) {
            answer(caller, synced);
        }
        return caller != null;
    }

    void answer(Caller caller, GroupAnswer answer) {
        effects.add(new GroupEffect.Answer(caller, answer));
    }

    /// Emits an effect that saves the current state, and returns its save id.
    long save() {
        long saveId = ++lastSaveId;
        effects.add(new GroupEffect.Save(saveId, image()));
        return saveId;
    }

    void answerOnceSaved(Caller caller, Joined joined) {
        untilSaved.put(save(), new GroupEffect.Answer(caller, joined));
    }

    /// @return the response that waited for this save, or `null`
    GroupEffect.@Nullable Answer takeUntilSaved(long saveId) {
        return untilSaved.remove(saveId);
    }

    /// Checks the invariants that hold between steps, regardless of the requests.
    void checkSound(int generationBefore) {
        check(
                generation >= generationBefore,
                "generation decreased from %s to %s",
                generationBefore,
                generation);
        int size = roster.size();
        switch (phase) {
            case Phase.Empty() -> check(size == 0, "an empty group has %s members", size);
            case Phase.Completing _ -> checkFormed();
            case Phase.Stable() -> checkFormed();
            case Phase.Gathering _, Phase.Preparing _, Phase.Dead() -> {}
        }
    }

    private void checkFormed() {
        check(roster.hasLeader(), "generation %s has no leader", generation);
        int waiting = roster.rejoinedCount();
        check(waiting == 0, "%s members still await a join response although generation %s is formed", waiting, generation);
    }

    List<GroupEffect> takeEffects() {
        var taken = effects;
        effects = new ArrayList<>();
        return taken;
    }

    // ---- rebalance reasons ----

    private void noteCause(Cause cause) {
        if (causes.size() < CAUSES_TOLD) {
            causes.add(cause);
        } else {
            moreCauses++;
        }
    }

    private void tell(long tookMs) {
        effects.add(
                new GroupEffect.Rebalanced(
                        generation,
                        roster.size(),
                        protocolName.orElse(""),
                        roster.leaderId().orElse(""),
                        tookMs,
                        List.copyOf(causes),
                        moreCauses));
        causes.clear();
        moreCauses = 0;
    }

    // ---- timer ----

    /// Makes the timer fire no later than `deadlineMs`. If a deadline is extended, the timer still
    /// fires early, which costs one scan of the members.
    void wakeBy(long deadlineMs) {
        wakeAtMs = Math.min(wakeAtMs, deadlineMs);
    }

    void forgetWake() {
        wakeAtMs = NEVER;
    }

    long wakeAtMs() {
        return wakeAtMs;
    }

    private long phaseSinceMs(long nowMs) {
        return switch (phase) {
            case Phase.Gathering gathering -> gathering.sinceMs();
            case Phase.Preparing preparing -> preparing.sinceMs();
            case Phase.Empty(), Phase.Stable(), Phase.Dead() -> nowMs;
            case Phase.Completing _ -> nowMs;
        };
    }

    // ---- accessors ----

    private void noteSubscriptions() {
        subscribedTopics = Subscriptions.ofAll(protocolType, protocolName, roster);
    }

    Optional<Set<String>> subscribedTopics() {
        return subscribedTopics;
    }

    void protocolType(String type) {
        protocolType = Optional.of(type);
    }

    void phase(Phase next) {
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

    GroupSettings settings() {
        return settings;
    }

    void obey(GroupSettings changed) {
        settings = changed;
    }

    Roster roster() {
        return roster;
    }

    Phase phase() {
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
