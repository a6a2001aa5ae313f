package io.moldau.broker.group.consumer;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Cause.Kind;
import io.moldau.broker.group.story.Episode;
import io.moldau.broker.group.story.Moves;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A consumer group (KIP-848). Members send heartbeats and receive their assignments in the
/// responses.
///
/// A change of members, subscriptions or topics increments the group epoch, and a new [Target] is
/// computed. Each member reconciles independently through its heartbeats: it revokes the partitions
/// that it loses, acknowledges that, and receives its new partitions once their previous owners
/// have revoked them. There is no group-wide synchronization barrier.
///
/// This is a pure state machine that takes a heartbeat and the time and returns the response. The
/// caller obtains the changes from [#beginSave(int)], and must hold the response until
/// [#isSaved(String)] is true.
public final class ConsumerGroup {
    /// The epoch of a group before its first member; the first assignment is in the next epoch.
    private static final int INITIAL_EPOCH = 1;

    private final String groupId;
    private final ConsumerMembers members = new ConsumerMembers();
    private final Target target;
    private final Sessions sessions;
    private final Handover handover;
    private final ClassicMembers classics;
    private final RegexSubscriptions regexes = new RegexSubscriptions(members);
    private final OffsetFencing offsetFencing = new OffsetFencing(members);
    private final Diary diary = new Diary();
    private ConsumerGroupSettings settings = ConsumerGroupSettings.defaults();
    private long stateSinceMs;

    private ConsumerGroup(String groupId, int epoch, long stateSinceMs) {
        this.groupId = groupId;
        this.target = new Target(members, Math.max(INITIAL_EPOCH, epoch));
        this.sessions = new Sessions(members);
        this.handover = new Handover(members, target, sessions);
        this.classics = new ClassicMembers(members, sessions, handover);
        this.stateSinceMs = stateSinceMs;
    }

    /// Restores a group from its saved state. Members keep their epochs and partitions, and their
    /// sessions restart.
    public static ConsumerGroup restored(
            ConsumerGroupImage saved, ConsumerGroupSettings settings, long nowMs) {
        var group = known(saved, settings, nowMs);
        group.members.beginSave();
        group.members.decided(true);
        return group;
    }

    /// Creates a group that is new or was upgraded from a classic group. Unlike in [#restored],
    /// none of its state is saved yet.
    public static ConsumerGroup movedOver(
            ConsumerGroupImage former, ConsumerGroupSettings settings, long nowMs) {
        var group = known(former, settings, nowMs);
        if (!group.isEmpty()) {
            var why = "upgraded to a consumer group: the first consumer protocol member joined";
            group.outdate(Cause.of(Kind.PROTOCOL, why));
        }
        return group;
    }

    private static ConsumerGroup known(
            ConsumerGroupImage known, ConsumerGroupSettings settings, long nowMs) {
        var group = new ConsumerGroup(known.groupId(), known.epoch(), known.stateTimestampMs());
        known.members().values().stream()
                .map(ConsumerMember::restored)
                .forEach(member -> {
                    group.members.add(member);
                    group.target.restore(member);
                    group.sessions.renew(member, settings, nowMs);
                });
        return group;
    }

    // ---- members ----

    /// The regular expression that the member has once `beat` is processed.
    public Optional<String> regexOf(Heartbeat beat) {
        var holder = members.ofInstance(beat.instanceId());
        var member = holder == null ? members.get(beat.memberId()) : holder;
        return beat.regexOr(member == null ? Optional.empty() : member.subscription.regex());
    }

    /// Whether the member's last resolution was for an equal query.
    public boolean hasResolved(String memberId, RegexQuery query) {
        var member = members.get(memberId);
        return member != null
                && member.resolvedRegex != null
                && member.resolvedRegex.query().equals(query);
    }

    /// Processes a heartbeat whose fields have been validated.
    ///
    /// @param resolved the topics of the regular expression; null to keep the last result
    public Answer heartbeat(
            Heartbeat beat,
            @Nullable ResolvedRegex resolved,
            Topics topics,
            ConsumerGroupSettings current,
            long nowMs) {
        settings = current;
        try {
            return switch (beat.memberEpoch()) {
                case Heartbeat.LEAVING, Heartbeat.AWAY -> onLeave(beat, topics, nowMs);
                case Heartbeat.JOINING -> onJoin(beat, resolved, topics, nowMs);
                default -> onReport(beat, resolved, topics, nowMs);
            };
        } finally {
            target.endRequest();
        }
    }

    /// Runs one request. Its changes, and those of the topics, increment the group epoch once.
    public <T> T inOneEpoch(Topics topics, Supplier<T> request) {
        try {
            refreshTopics(topics);
            return request.get();
        } finally {
            target.endRequest();
        }
    }

    /// May increment the group epoch, so it must not be called for a rejected request.
    private void refreshTopics(Topics topics) {
        if (!target.hasSeenTopics()) {
            regexes.estimate(topics);
        }
        target.see(topics).ifPresent(this::outdate);
    }

    private Answer onJoin(
            Heartbeat beat, @Nullable ResolvedRegex resolved, Topics topics, long nowMs) {
        var refusal = refusal(beat);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        var holder = members.ofInstance(beat.instanceId());
        var known = holder == null ? members.get(beat.memberId()) : holder;
        if (known == null) {
            if (members.size() >= settings.maxSize()) {
                return Answer.refused(
                        Errors.GROUP_MAX_SIZE_REACHED,
                        "The group has reached its maximum size of %s members.".formatted(members.size()));
            }
            refreshTopics(topics);
            if (members.size() == 0) {
                stateSinceMs = nowMs;
            }
            known = new ConsumerMember(beat.memberId(), beat.instanceId());
            members.add(known);
            if (updateMember(known, beat, resolved, topics)) {
                outdate(known.cause(Kind.JOINED, "joined"));
            }
            return reconcile(known, beat, nowMs);
        }
        if (!known.id.equals(beat.memberId())) {
            // The classic protocol has no temporary leave, so a static member is replaced without
            // one if either member uses that protocol.
            if (!known.isAway() && !known.isClassic() && beat.classic().isEmpty()) {
                return Answer.refused(
                        Errors.UNRELEASED_INSTANCE_ID,
                        "The static member %s is in use by %s."
                                .formatted(beat.instanceId().orElse(""), known.id));
            }
            refreshTopics(topics);
            known = replace(known, beat.memberId());
        }
        return go(known, beat, resolved, topics, nowMs);
    }

    private ConsumerMember replace(ConsumerMember old, String heirId) {
        var heir = new ConsumerMember(heirId, old.instanceId);
        heir.inherit(old);
        members.remove(old);
        members.add(heir);
        target.inherit(old, heir);
        return heir;
    }

    private Answer onReport(
            Heartbeat beat, @Nullable ResolvedRegex resolved, Topics topics, long nowMs) {
        var error = members.refusal(beat.memberId(), beat.instanceId());
        if (error != Errors.NONE) {
            return Answer.refused(error, "The member is not in the group and must rejoin.");
        }
        var member = members.get(beat.memberId());
        if (member.isClassic()) {
            return Answer.refused(Errors.UNKNOWN_MEMBER_ID, "The member joined with the classic protocol and must rejoin with the consumer protocol.");
        }
        // The previous epoch is accepted because the member may have missed the last response.
        if (beat.memberEpoch() != member.epoch && beat.memberEpoch() != member.previousEpoch) {
            return Answer.refused(
                    Errors.FENCED_MEMBER_EPOCH,
                    "The member epoch is %s, but the request has epoch %s; the member must rejoin."
                            .formatted(member.epoch, beat.memberEpoch()));
        }
        return refusal(beat).orElseGet(() -> go(member, beat, resolved, topics, nowMs));
    }

    private Optional<Answer> refusal(Heartbeat beat) {
        if (beat.assignor().isPresent() && !settings.assignors().include(beat.assignor().get())) {
            return Optional.of(
                    Answer.refused(
                            Errors.UNSUPPORTED_ASSIGNOR,
                            "Assignor '%s' is not supported; the supported assignors are %s."
                                    .formatted(
                                            beat.assignor().get(),
                                            String.join(" and ", settings.assignors().names()))));
        }
        try {
            beat.topicRegex().ifPresent(Pattern::compile);
            return Optional.empty();
        } catch (PatternSyntaxException broken) {
            return Optional.of(
                    Answer.refused(
                            Errors.INVALID_REGULAR_EXPRESSION,
                            "The regular expression '%s' is not valid RE2 syntax: %s."
                                    .formatted(beat.topicRegex().get(), broken.getDescription())));
        }
    }

    private Answer go(
            ConsumerMember member,
            Heartbeat beat,
            @Nullable ResolvedRegex resolved,
            Topics topics,
            long nowMs) {
        refreshTopics(topics);
        var before = member.subscription;
        var assignorBefore = member.assignor;
        if (updateMember(member, beat, resolved, topics)) {
            boolean isRequested =
                    !before.topics().equals(member.subscription.topics())
                            || !before.regex().equals(member.subscription.regex())
                            || !assignorBefore.equals(member.assignor);
            outdate(
                    isRequested
                            ? member.cause(Kind.SUBSCRIPTION, "changed its subscription or assignor")
                            : Cause.of(
                                    Kind.TOPICS,
                                    "a regular expression resolves to different topics after a change of topics or ACLs"));
        }
        return reconcile(member, beat, nowMs);
    }

    /// Applies the member's own fields.
    ///
    /// @return whether a new target assignment is needed
    private boolean updateMember(
            ConsumerMember member,
            Heartbeat beat,
            @Nullable ResolvedRegex resolved,
            Topics topics) {
        var before = member.subscription;
        boolean mayChangeAssignor =
                beat.classic().isPresent()
                        ? member.assignor.isPresent()
                        : beat.assignor().isPresent() && !beat.assignor().equals(member.assignor);
        var assignorBefore = mayChangeAssignor ? assignorName() : null;
        if (member.learn(beat)) {
            members.changed(member);
        }
        regexes.update(member, resolved, topics);
        if (resolved != null || !before.equals(member.subscription)) {
            target.onSubscriptionChanged();
        }
        return !before.hasSameTopicsAs(member.subscription)
                || (mayChangeAssignor && !assignorName().equals(assignorBefore));
    }

    private Answer reconcile(ConsumerMember member, Heartbeat beat, long nowMs) {
        boolean isBehind = beat.memberEpoch() != member.epoch || member.isToldByOthers;
        member.isToldByOthers = false;
        sessions.renew(member, settings, nowMs);
        assign(nowMs);
        int heardEpoch = member.isClassic() ? member.epoch : beat.memberEpoch();
        boolean moved = handover.advance(member, beat.owned(), heardEpoch, nowMs);
        if (member.isClassic()) {
            sessions.awaitRelease(member, nowMs); // Runs until it sends SyncGroup.
        }
        boolean waits = member.waits || target.isOutdated();
        return new Answer(
                Errors.NONE,
                "",
                member.id,
                member.epoch,
                waits ? settings.waitingIntervalMs() : settings.heartbeatIntervalMs(),
                moved || isBehind || beat.isWhole()
                        ? Optional.of(member.assigned())
                        : Optional.empty());
    }

    /// Computes a new target assignment if it is outdated and the assignment interval has elapsed.
    private void assign(long nowMs) {
        if (!target.isOutdated()) {
            return; // Selecting the assignor scans all members, which would dominate a heartbeat.
        }
        var assignor = Assignors.get(assignorName());
        target.assign(assignor, settings.assignmentIntervalMs(), nowMs)
                .ifPresent(moves -> diary.close(nowMs, target.epoch(), members.size(), moves));
    }

    private Answer onLeave(Heartbeat goodbye, Topics topics, long nowMs) {
        var error = members.refusal(goodbye.memberId(), goodbye.instanceId());
        if (error != Errors.NONE) {
            return Answer.refused(error, "The member is not in the group.");
        }
        var member = members.get(goodbye.memberId());
        if (goodbye.memberEpoch() == Heartbeat.AWAY && member.instanceId.isPresent()) {
            // The member keeps its partitions until its session times out.
            member.epoch = Heartbeat.AWAY;
            member.previousEpoch = 0;
            members.release(member, member.leaving);
            member.leaving = Set.of();
            sessions.onFollowed(member);
            member.assignmentEpochs.replaceAll((_, _) -> 0);
            members.changed(member);
        } else {
            refreshTopics(topics);
            remove(member, member.cause(Kind.LEFT, "left"), nowMs);
        }
        return Answer.gone(goodbye);
    }

    private void remove(ConsumerMember member, Cause why, long nowMs) {
        members.remove(member);
        target.onSubscriptionChanged();
        outdate(why);
        if (members.size() == 0) {
            target.onEmpty();
            stateSinceMs = nowMs;
            diary.close(nowMs, target.groupEpoch(), 0, Moves.NONE);
        }
    }

    private void outdate(Cause why) {
        target.outdate();
        diary.note(why);
    }

    /// Removes the members whose session timeout or rebalance timeout has elapsed.
    public void expire(long nowMs) {
        for (var member : sessions.takeExpired(nowMs)) {
            remove(member, whyExpired(member, nowMs), nowMs);
            target.endRequest();
        }
    }

    private Cause whyExpired(ConsumerMember member, long nowMs) {
        return member.sessionDeadlineMs <= nowMs
                ? member.cause(
                        Kind.SILENT,
                        "timed out: no heartbeat for %s ms".formatted(member.sessionTimeoutMs(settings)))
                : member.cause(
                        Kind.STOPPED_POLLING,
                        "did not acknowledge an assignment change within %s ms"
                                .formatted(member.rebalanceTimeoutMs));
    }

    // ---- classic protocol members; their JoinGroup is processed as a heartbeat ----

    /// Processes the heartbeat of a classic protocol member.
    ///
    /// @return [Errors#REBALANCE_IN_PROGRESS] if the member must rejoin
    public Errors classicHeartbeat(
            GenerationMember who, Topics topics, ConsumerGroupSettings current, long nowMs) {
        settings = current;
        var error = classics.check(who);
        if (error != Errors.NONE) {
            return error;
        }
        return inOneEpoch(
                topics,
                () -> {
                    assign(nowMs);
                    return classics.heartbeat(who, settings, nowMs);
                });
    }

    /// Processes the SyncGroup request of a classic protocol member. [#assigned(String)] returns
    /// its assignment.
    public Errors classicSync(GenerationMember who, long nowMs) {
        return classics.sync(who, settings, nowMs);
    }

    public ClassicMembers classics() {
        return classics;
    }

    /// Returns the member's current assignment, without the partitions pending revocation.
    public Set<PartitionId> assigned(String memberId) {
        var member = members.get(memberId);
        return member == null ? Set.of() : member.assigned();
    }

    /// Removes a member of either protocol on a LeaveGroup request from the member or an admin
    /// client. Must be called within [#inOneEpoch].
    ///
    /// @param memberId may be empty for a static member
    /// @param why completes a sentence whose subject is the member
    public Errors takeOut(
            String memberId, Optional<String> instanceId, Kind kind, String why, long nowMs) {
        var member = memberId.isEmpty() ? members.ofInstance(instanceId) : members.get(memberId);
        if (member == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        var error = members.refusal(member.id, instanceId);
        if (error == Errors.NONE) {
            remove(member, member.cause(kind, why), nowMs);
        }
        return error;
    }

    /// Returns the rebalances since the last call.
    public List<Episode> takeEpisodes() {
        return diary.take();
    }

    /// Returns the time by which [#expire(long)] must be called, or [Long#MAX_VALUE] if no timeout
    /// is pending.
    public long wakeAtMs() {
        return sessions.wakeAtMs();
    }

    // ---- offsets ----

    public OffsetFencing offsetFencing() {
        return offsetFencing;
    }

    /// The names of the topics that the members subscribe to; empty while they are not known.
    public Optional<Set<String>> subscribed() {
        return target.subscribed();
    }

    // ---- saving ----

    /// Returns true if the member's current state, or its removal, is saved. No response may report
    /// a change before that.
    public boolean isSaved(String memberId) {
        return members.isSaved(memberId);
    }

    public boolean isSaved() {
        return members.isSaved();
    }

    /// Returns the ids of the members that were added, changed or removed since the last save
    /// began.
    public Set<String> unsaved() {
        return members.unsaved();
    }

    /// Returns true if there are unsaved changes and no save is in flight.
    public boolean mayBeginSave() {
        return members.mayBeginSave();
    }

    /// Returns the changes since the last save. No other save may begin until [#decided(boolean)]
    /// is called.
    public ChangeConsumerGroup beginSave(int coordinatorEpoch) {
        var ids = members.beginSave();
        return new ChangeConsumerGroup(
                groupId,
                target.groupEpoch(),
                stateSinceMs,
                members.all().stream()
                        .filter(member -> ids.contains(member.id))
                        .map(ConsumerMember::saved)
                        .toList(),
                ids.stream().filter(id -> members.get(id) == null).sorted().toList(),
                members.isNew(),
                coordinatorEpoch);
    }

    /// @param saved false if the save was rejected or its outcome is unknown; its changes are then
    ///     included in the next save
    public void decided(boolean saved) {
        members.decided(saved);
    }

    // ---- views ----

    /// Returns Kafka's name for the group's state.
    public String stateName() {
        if (members.size() == 0) {
            return "Empty";
        }
        if (target.isOutdated()) {
            return "Assigning";
        }
        return members.all().stream().allMatch(handover::isThere) ? "Stable" : "Reconciling";
    }

    public ConsumerGroupView view() {
        return new ConsumerGroupView(
                groupId,
                stateName(),
                target.groupEpoch(),
                target.epoch(),
                assignorName(),
                members.all().stream()
                        .map(member ->
                                new ConsumerGroupView.Member(member.saved(), target.of(member)))
                        .toList());
    }

    private String assignorName() {
        return settings.assignors().chosenBy(members.all());
    }

    public String groupId() {
        return groupId;
    }

    public int epoch() {
        return target.groupEpoch();
    }

    public boolean isEmpty() {
        return members.size() == 0;
    }

    /// Returns the time at which the group got its first member or lost its last one.
    public long stateSinceMs() {
        return stateSinceMs;
    }
}
