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

/// One group of KIP-848: members report, and are told what they may read.
///
/// Whenever members, subscriptions or topics change, the group comes to a new epoch, and it is
/// worked out who is to have what ([Target]). Each member goes there by itself, with its own
/// heartbeats: it lets go of what is another's by now, says so, and is given the rest as soon as
/// those who had it have let go. Nobody waits for all.
///
/// Pure: a report and the time go in, the answer comes out. What has to be saved before the answer
/// is given, see [#isSaved(String)], is there to be taken by [#beginSave(int)].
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

    /// A group as it was saved last. Its members go on where they were; their sessions begin anew.
    public static ConsumerGroup restored(
            ConsumerGroupImage saved, ConsumerGroupSettings settings, long nowMs) {
        var group = known(saved, settings, nowMs);
        group.members.beginSave();
        group.members.decided(true);
        return group;
    }

    /// A group that is new, or had the classic protocol until now. Likewise, and nothing of it is
    /// saved.
    public static ConsumerGroup movedOver(
            ConsumerGroupImage former, ConsumerGroupSettings settings, long nowMs) {
        var group = known(former, settings, nowMs);
        if (!group.isEmpty()) {
            var why = "the group takes the new protocol: its first member that speaks it is there";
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
                        "The group has %s members, as many as it may.".formatted(members.size()));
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
            // One of the classic protocol takes the other's place, and never says that it is away.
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
            return Answer.refused(error, "There is no such member; it is to join again.");
        }
        var member = members.get(beat.memberId());
        if (member.isClassic()) {
            return Answer.refused(Errors.UNKNOWN_MEMBER_ID, "The member is to join first.");
        }
        // Whoever is in the one before has not got the last answer.
        if (beat.memberEpoch() != member.epoch && beat.memberEpoch() != member.previousEpoch) {
            return Answer.refused(
                    Errors.FENCED_MEMBER_EPOCH,
                    "The member is in epoch %s, not in %s; it is to join again."
                            .formatted(member.epoch, beat.memberEpoch()));
        }
        return refusal(beat).orElseGet(() -> go(member, beat, resolved, topics, nowMs));
    }

    private Optional<Answer> refusal(Heartbeat beat) {
        if (beat.assignor().isPresent() && !settings.assignors().include(beat.assignor().get())) {
            return Optional.of(
                    Answer.refused(
                            Errors.UNSUPPORTED_ASSIGNOR,
                            "There is no assignor '%s'; there are %s."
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
                            "The regular expression '%s' is not one of RE2: %s."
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
                            ? member.cause(Kind.SUBSCRIPTION, "wants other topics")
                            : Cause.of(
                                    Kind.TOPICS,
                                    "a regular expression resolves to other topics, after a change of topics or ACLs"));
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
            sessions.awaitRelease(member, nowMs); // Until it has asked for its assignment.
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

    /// Works out who is to have what, where that is due.
    private void assign(long nowMs) {
        if (!target.isOutdated()) {
            return; // To ask all members for their assignor would be most of a report's work.
        }
        var assignor = Assignors.get(assignorName());
        target.assign(assignor, settings.assignmentIntervalMs(), nowMs)
                .ifPresent(moves -> diary.close(nowMs, target.epoch(), members.size(), moves));
    }

    private Answer onLeave(Heartbeat goodbye, Topics topics, long nowMs) {
        var error = members.refusal(goodbye.memberId(), goodbye.instanceId());
        if (error != Errors.NONE) {
            return Answer.refused(error, "There is no such member.");
        }
        var member = members.get(goodbye.memberId());
        if (goodbye.memberEpoch() == Heartbeat.AWAY && member.instanceId.isPresent()) {
            // Its session goes on: so long its partitions are kept for it.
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

    /// Puts those out who are silent, or who keep what is another's.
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
                        "was not heard of for %s ms".formatted(member.sessionTimeoutMs(settings)))
                : member.cause(
                        Kind.STOPPED_POLLING,
                        "did not follow a change of the assignment within %s ms"
                                .formatted(member.rebalanceTimeoutMs));
    }

    // ---- members of the classic protocol: they join by a report of that kind ----

    /// Takes a sign of life of a member of the classic protocol.
    ///
    /// @return [Errors#REBALANCE_IN_PROGRESS] if it is to join again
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

    /// A member of the classic protocol wants to know what it may read, see [#assigned(String)].
    public Errors classicSync(GenerationMember who, long nowMs) {
        return classics.sync(who, settings, nowMs);
    }

    public ClassicMembers classics() {
        return classics;
    }

    /// What a member may read now.
    public Set<PartitionId> assigned(String memberId) {
        var member = members.get(memberId);
        return member == null ? Set.of() : member.assigned();
    }

    /// Takes a member out that leaves by LeaveGroup, or that an operator has leave: whatever
    /// protocol it speaks. Must be called within [#inOneEpoch].
    ///
    /// @param memberId may be empty for a static member
    /// @param why completes a sentence that begins with the member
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

    /// What has befallen the group since this was asked last.
    public List<Episode> takeEpisodes() {
        return diary.take();
    }

    /// When [#expire(long)] is due at the latest; [Long#MAX_VALUE] when nothing is.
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

    /// Whether the store knows the member as it is here, be it gone. Before that nobody is told.
    public boolean isSaved(String memberId) {
        return members.isSaved(memberId);
    }

    public boolean isSaved() {
        return members.isSaved();
    }

    /// Who has come, changed or gone since the last save began.
    public Set<String> unsaved() {
        return members.unsaved();
    }

    /// Whether there is something to save, and nothing being saved.
    public boolean mayBeginSave() {
        return members.mayBeginSave();
    }

    /// What has changed since the last save. There is one at a time, until [#decided(boolean)].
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

    /// @param saved false if nobody knows, or will ever know: it goes into the next save
    public void decided(boolean saved) {
        members.decided(saved);
    }

    // ---- views ----

    /// As Kafka's tools show it.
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

    /// When the group got its first member or lost its last one.
    public long stateSinceMs() {
        return stateSinceMs;
    }
}
