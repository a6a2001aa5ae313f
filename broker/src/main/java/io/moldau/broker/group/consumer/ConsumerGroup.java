package io.moldau.broker.group.consumer;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.moldau.broker.group.history.MovedPartitions;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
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
/// A change of members, subscriptions or topics increments the group epoch, and a new
/// [TargetAssignment] is computed. Each member reconciles independently through its heartbeats: it
/// revokes the partitions that it loses, acknowledges that, and receives its new partitions once
/// their previous owners have revoked them. There is no group-wide synchronization barrier.
///
/// This is a pure state machine that takes a heartbeat and the time and returns the response. The
/// caller obtains the changes from [#beginSave(int)], and must hold the response until
/// [#isSaved(String)] is true.
public final class ConsumerGroup {
    /// The epoch of a group before its first member; the first assignment is in the next epoch.
    private static final int INITIAL_EPOCH = 1;

    private final String groupId;
    private final ConsumerMembers members = new ConsumerMembers();
    private final TargetAssignment target;
    private final MemberTimeouts timeouts;
    private final AssignmentReconciler reconciler;
    private final ClassicProtocolMembers classicMembers;
    private final RegexSubscriptions regexes = new RegexSubscriptions(members);
    private final OffsetFencing offsetFencing = new OffsetFencing(members);
    private final PendingRebalanceReasons pendingReasons = new PendingRebalanceReasons();
    private ConsumerGroupSettings settings = ConsumerGroupSettings.defaults();
    private long stateSinceMs;

    private ConsumerGroup(String groupId, int epoch, long stateSinceMs) {
        this.groupId = groupId;
        this.target = new TargetAssignment(members, Math.max(INITIAL_EPOCH, epoch));
        this.timeouts = new MemberTimeouts(members);
        this.reconciler = new AssignmentReconciler(members, target, timeouts);
        this.classicMembers = new ClassicProtocolMembers(members, timeouts, reconciler);
        this.stateSinceMs = stateSinceMs;
    }

    /// Restores a group from its saved state. Members keep their epochs and partitions, and their
    /// sessions restart.
    public static ConsumerGroup restored(
            ConsumerGroupImage saved, ConsumerGroupSettings settings, long nowMs) {
        var group = fromImage(saved, settings, nowMs);
        group.members.beginSave();
        group.members.onSaveCompleted(true);
        return group;
    }

    /// Creates a group that is new or was upgraded from a classic group. Unlike in [#restored],
    /// none of its state is saved yet.
    public static ConsumerGroup newOrUpgraded(
            ConsumerGroupImage image, ConsumerGroupSettings settings, long nowMs) {
        var group = fromImage(image, settings, nowMs);
        if (!group.isEmpty()) {
            var text = "upgraded to a consumer group: the first consumer protocol member joined";
            group.bumpGroupEpoch(RebalanceReason.of(Kind.PROTOCOL, text));
        }
        return group;
    }

    private static ConsumerGroup fromImage(
            ConsumerGroupImage image, ConsumerGroupSettings settings, long nowMs) {
        var group = new ConsumerGroup(image.groupId(), image.epoch(), image.stateTimestampMs());
        image.members().values().stream()
                .map(ConsumerMember::restored)
                .forEach(member -> {
                    group.members.add(member);
                    group.target.restore(member);
                    group.timeouts.renewSession(member, settings, nowMs);
                });
        return group;
    }

    // ---- members ----

    /// The regular expression that the member has once `heartbeat` is processed.
    public Optional<String> regexOf(ConsumerHeartbeat heartbeat) {
        var staticMember = members.byInstanceId(heartbeat.instanceId());
        var member = staticMember == null ? members.get(heartbeat.memberId()) : staticMember;
        return heartbeat.regexOr(member == null ? Optional.empty() : member.subscription.regex());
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
    public ConsumerHeartbeatResult heartbeat(
            ConsumerHeartbeat heartbeat,
            @Nullable ResolvedRegex resolved,
            TopicsSnapshot topics,
            ConsumerGroupSettings current,
            long nowMs) {
        settings = current;
        try {
            return switch (heartbeat.memberEpoch()) {
                case ConsumerHeartbeat.LEAVING, ConsumerHeartbeat.LEAVING_TEMPORARILY ->
                        onLeave(heartbeat, topics, nowMs);
                case ConsumerHeartbeat.JOINING -> onJoin(heartbeat, resolved, topics, nowMs);
                default -> onRegularHeartbeat(heartbeat, resolved, topics, nowMs);
            };
        } finally {
            target.endRequest();
        }
    }

    /// Runs one request. Its changes, and those of the topics, increment the group epoch once.
    public <T> T inOneEpoch(TopicsSnapshot topics, Supplier<T> request) {
        try {
            refreshTopics(topics);
            return request.get();
        } finally {
            target.endRequest();
        }
    }

    /// May increment the group epoch, so it must not be called for a rejected request.
    private void refreshTopics(TopicsSnapshot topics) {
        if (!target.hasTopics()) {
            regexes.estimate(topics);
        }
        target.updateTopics(topics).ifPresent(this::bumpGroupEpoch);
    }

    private ConsumerHeartbeatResult onJoin(
            ConsumerHeartbeat heartbeat,
            @Nullable ResolvedRegex resolved,
            TopicsSnapshot topics,
            long nowMs) {
        var rejection = validateAssignorAndRegex(heartbeat);
        if (rejection.isPresent()) {
            return rejection.get();
        }
        var staticMember = members.byInstanceId(heartbeat.instanceId());
        var member = staticMember == null ? members.get(heartbeat.memberId()) : staticMember;
        if (member == null) {
            if (members.size() >= settings.maxSize()) {
                return ConsumerHeartbeatResult.rejected(
                        Errors.GROUP_MAX_SIZE_REACHED,
                        "The group has reached its maximum size of %s members."
                                .formatted(members.size()));
            }
            refreshTopics(topics);
            if (members.size() == 0) {
                stateSinceMs = nowMs;
            }
            member = new ConsumerMember(heartbeat.memberId(), heartbeat.instanceId());
            members.add(member);
            if (updateMember(member, heartbeat, resolved, topics)) {
                bumpGroupEpoch(member.rebalanceReason(Kind.JOINED, "joined"));
            }
            return reconcile(member, heartbeat, nowMs);
        }
        if (!member.id.equals(heartbeat.memberId())) {
            // The classic protocol has no temporary leave, so a static member is replaced without
            // one if either member uses that protocol.
            if (!member.hasLeftTemporarily()
                    && !member.isClassic()
                    && heartbeat.classic().isEmpty()) {
                return ConsumerHeartbeatResult.rejected(
                        Errors.UNRELEASED_INSTANCE_ID,
                        "The static member %s is in use by %s."
                                .formatted(heartbeat.instanceId().orElse(""), member.id));
            }
            refreshTopics(topics);
            member = replaceStaticMember(member, heartbeat.memberId());
        }
        return updateAndReconcile(member, heartbeat, resolved, topics, nowMs);
    }

    private ConsumerMember replaceStaticMember(ConsumerMember old, String newMemberId) {
        var replacement = new ConsumerMember(newMemberId, old.instanceId);
        replacement.inherit(old);
        members.remove(old);
        members.add(replacement);
        target.inherit(old, replacement);
        return replacement;
    }

    private ConsumerHeartbeatResult onRegularHeartbeat(
            ConsumerHeartbeat heartbeat,
            @Nullable ResolvedRegex resolved,
            TopicsSnapshot topics,
            long nowMs) {
        var error = members.validateMember(heartbeat.memberId(), heartbeat.instanceId());
        if (error != Errors.NONE) {
            return ConsumerHeartbeatResult.rejected(
                    error, "The member is not in the group and must rejoin.");
        }
        var member = members.get(heartbeat.memberId());
        if (member.isClassic()) {
            return ConsumerHeartbeatResult.rejected(
                    Errors.UNKNOWN_MEMBER_ID,
                    "The member joined with the classic protocol and must rejoin with the consumer"
                            + " protocol.");
        }
        // The previous epoch is accepted because the member may have missed the last response.
        if (heartbeat.memberEpoch() != member.epoch
                && heartbeat.memberEpoch() != member.previousEpoch) {
            return ConsumerHeartbeatResult.rejected(
                    Errors.FENCED_MEMBER_EPOCH,
                    "The member epoch is %s, but the request has epoch %s; the member must rejoin."
                            .formatted(member.epoch, heartbeat.memberEpoch()));
        }
        return validateAssignorAndRegex(heartbeat)
                .orElseGet(() -> updateAndReconcile(member, heartbeat, resolved, topics, nowMs));
    }

    private Optional<ConsumerHeartbeatResult> validateAssignorAndRegex(
            ConsumerHeartbeat heartbeat) {
        if (heartbeat.assignor().isPresent()
                && !settings.assignors().contains(heartbeat.assignor().get())) {
            return Optional.of(
                    ConsumerHeartbeatResult.rejected(
                            Errors.UNSUPPORTED_ASSIGNOR,
                            "Assignor '%s' is not supported; the supported assignors are %s."
                                    .formatted(
                                            heartbeat.assignor().get(),
                                            String.join(" and ", settings.assignors().names()))));
        }
        try {
            heartbeat.topicRegex().ifPresent(Pattern::compile);
            return Optional.empty();
        } catch (PatternSyntaxException invalid) {
            return Optional.of(
                    ConsumerHeartbeatResult.rejected(
                            Errors.INVALID_REGULAR_EXPRESSION,
                            "The regular expression '%s' is not valid RE2 syntax: %s."
                                    .formatted(
                                            heartbeat.topicRegex().get(),
                                            invalid.getDescription())));
        }
    }

    private ConsumerHeartbeatResult updateAndReconcile(
            ConsumerMember member,
            ConsumerHeartbeat heartbeat,
            @Nullable ResolvedRegex resolved,
            TopicsSnapshot topics,
            long nowMs) {
        refreshTopics(topics);
        var before = member.subscription;
        var assignorBefore = member.assignor;
        if (updateMember(member, heartbeat, resolved, topics)) {
            boolean isRequested =
                    !before.topics().equals(member.subscription.topics())
                            || !before.regex().equals(member.subscription.regex())
                            || !assignorBefore.equals(member.assignor);
            bumpGroupEpoch(
                    isRequested
                            ? member.rebalanceReason(
                                    Kind.SUBSCRIPTION, "changed its subscription or assignor")
                            : RebalanceReason.of(
                                    Kind.TOPICS,
                                    "a regular expression resolves to different topics after a"
                                            + " change of topics or ACLs"));
        }
        return reconcile(member, heartbeat, nowMs);
    }

    /// Applies the member's own fields.
    ///
    /// @return whether a new target assignment is needed
    private boolean updateMember(
            ConsumerMember member,
            ConsumerHeartbeat heartbeat,
            @Nullable ResolvedRegex resolved,
            TopicsSnapshot topics) {
        var before = member.subscription;
        boolean mayChangeAssignor =
                heartbeat.classic().isPresent()
                        ? member.assignor.isPresent()
                        : heartbeat.assignor().isPresent()
                                && !heartbeat.assignor().equals(member.assignor);
        var assignorBefore = mayChangeAssignor ? assignorName() : null;
        if (member.update(heartbeat)) {
            members.markChanged(member);
        }
        regexes.update(member, resolved, topics);
        if (resolved != null || !before.equals(member.subscription)) {
            target.onSubscriptionChanged();
        }
        return !before.hasSameTopicsAs(member.subscription)
                || (mayChangeAssignor && !assignorName().equals(assignorBefore));
    }

    private ConsumerHeartbeatResult reconcile(
            ConsumerMember member, ConsumerHeartbeat heartbeat, long nowMs) {
        boolean isBehind = heartbeat.memberEpoch() != member.epoch || member.needsFullAssignment;
        member.needsFullAssignment = false;
        timeouts.renewSession(member, settings, nowMs);
        assign(nowMs);
        int acknowledgedEpoch = member.isClassic() ? member.epoch : heartbeat.memberEpoch();
        boolean isAssignmentChanged =
                reconciler.reconcile(member, heartbeat.owned(), acknowledgedEpoch, nowMs);
        if (member.isClassic()) {
            timeouts.startRebalanceTimeout(member, nowMs); // Runs until it sends SyncGroup.
        }
        boolean isWaiting = member.hasUnreleasedPartitions || target.isOutdated();
        return new ConsumerHeartbeatResult(
                Errors.NONE,
                "",
                member.id,
                member.epoch,
                isWaiting ? settings.waitingIntervalMs() : settings.heartbeatIntervalMs(),
                isAssignmentChanged || isBehind || heartbeat.isFullRequest()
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
                .ifPresent(movedPartitions ->
                        pendingReasons.completeRebalance(
                                nowMs, target.epoch(), members.size(), movedPartitions));
    }

    private ConsumerHeartbeatResult onLeave(
            ConsumerHeartbeat leave, TopicsSnapshot topics, long nowMs) {
        var error = members.validateMember(leave.memberId(), leave.instanceId());
        if (error != Errors.NONE) {
            return ConsumerHeartbeatResult.rejected(error, "The member is not in the group.");
        }
        var member = members.get(leave.memberId());
        if (leave.memberEpoch() == ConsumerHeartbeat.LEAVING_TEMPORARILY
                && member.instanceId.isPresent()) {
            // The member keeps its partitions until its session times out.
            member.epoch = ConsumerHeartbeat.LEAVING_TEMPORARILY;
            member.previousEpoch = 0;
            members.release(member, member.pendingRevocation);
            member.pendingRevocation = Set.of();
            timeouts.maybeCancelRebalanceTimeout(member);
            member.assignmentEpochs.replaceAll((_, _) -> 0);
            members.markChanged(member);
        } else {
            refreshTopics(topics);
            remove(member, member.rebalanceReason(Kind.LEFT, "left"), nowMs);
        }
        return ConsumerHeartbeatResult.left(leave);
    }

    private void remove(ConsumerMember member, RebalanceReason reason, long nowMs) {
        members.remove(member);
        target.onSubscriptionChanged();
        bumpGroupEpoch(reason);
        if (members.size() == 0) {
            target.onEmpty();
            stateSinceMs = nowMs;
            pendingReasons.completeRebalance(nowMs, target.groupEpoch(), 0, MovedPartitions.NONE);
        }
    }

    private void bumpGroupEpoch(RebalanceReason reason) {
        target.bumpGroupEpoch();
        pendingReasons.add(reason);
    }

    /// Removes the members whose session timeout or rebalance timeout has elapsed.
    public void expire(long nowMs) {
        for (var member : timeouts.takeExpired(nowMs)) {
            remove(member, timeoutReason(member, nowMs), nowMs);
            target.endRequest();
        }
    }

    private RebalanceReason timeoutReason(ConsumerMember member, long nowMs) {
        return member.sessionDeadlineMs <= nowMs
                ? member.rebalanceReason(
                        Kind.SILENT,
                        "timed out: no heartbeat for %s ms"
                                .formatted(member.sessionTimeoutMs(settings)))
                : member.rebalanceReason(
                        Kind.STOPPED_POLLING,
                        "did not acknowledge an assignment change within %s ms"
                                .formatted(member.rebalanceTimeoutMs));
    }

    // ---- classic protocol members; their JoinGroup is processed as a heartbeat ----

    /// Processes the heartbeat of a classic protocol member.
    ///
    /// @return [Errors#REBALANCE_IN_PROGRESS] if the member must rejoin
    public Errors classicHeartbeat(
            ClassicMemberIdentity identity,
            TopicsSnapshot topics,
            ConsumerGroupSettings current,
            long nowMs) {
        settings = current;
        var error = classicMembers.validate(identity);
        if (error != Errors.NONE) {
            return error;
        }
        return inOneEpoch(
                topics,
                () -> {
                    assign(nowMs);
                    return classicMembers.heartbeat(identity, settings, nowMs);
                });
    }

    /// Processes the SyncGroup request of a classic protocol member. [#assigned(String)] returns
    /// its assignment.
    public Errors classicSync(ClassicMemberIdentity identity, long nowMs) {
        return classicMembers.sync(identity, settings, nowMs);
    }

    public ClassicProtocolMembers classicMembers() {
        return classicMembers;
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
    /// @param action completes a sentence whose subject is the member
    public Errors removeMember(
            String memberId, Optional<String> instanceId, Kind kind, String action, long nowMs) {
        var member = memberId.isEmpty() ? members.byInstanceId(instanceId) : members.get(memberId);
        if (member == null) {
            return Errors.UNKNOWN_MEMBER_ID;
        }
        var error = members.validateMember(member.id, instanceId);
        if (error == Errors.NONE) {
            remove(member, member.rebalanceReason(kind, action), nowMs);
        }
        return error;
    }

    /// Returns the rebalances since the last call.
    public List<RebalanceEvent> takeRebalanceEvents() {
        return pendingReasons.takeEvents();
    }

    /// Returns the time by which [#expire(long)] must be called, or [Long#MAX_VALUE] if no timeout
    /// is pending.
    public long wakeAtMs() {
        return timeouts.wakeAtMs();
    }

    // ---- offsets ----

    public OffsetFencing offsetFencing() {
        return offsetFencing;
    }

    /// The names of the topics that the members subscribe to; empty while they are not known.
    public Optional<Set<String>> subscribedTopics() {
        return target.subscribedTopics();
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

    /// Returns the changes since the last save. No other save may begin until
    /// [#onSaveCompleted(boolean)] is called.
    public ChangeConsumerGroup beginSave(int coordinatorEpoch) {
        var ids = members.beginSave();
        return new ChangeConsumerGroup(
                groupId,
                target.groupEpoch(),
                stateSinceMs,
                members.all().stream()
                        .filter(member -> ids.contains(member.id))
                        .map(ConsumerMember::toImage)
                        .toList(),
                ids.stream().filter(id -> members.get(id) == null).sorted().toList(),
                members.isNew(),
                coordinatorEpoch);
    }

    /// @param saved false if the save was rejected or its outcome is unknown; its changes are then
    ///   included in the next save
    public void onSaveCompleted(boolean saved) {
        members.onSaveCompleted(saved);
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
        return members.all().stream().allMatch(reconciler::isReconciled) ? "Stable" : "Reconciling";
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
                                new ConsumerGroupView.Member(member.toImage(), target.of(member)))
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
