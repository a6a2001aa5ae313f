package io.moldau.broker.group.consumer;

import io.moldau.broker.group.classic.GroupEvent.LeavingMember;
import io.moldau.broker.group.classic.GroupResponse.MemberLeaveResult;
import io.moldau.broker.group.history.RebalanceEvent;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.MetadataCommand.ChangeConsumerGroup;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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
    private final ConsumerGroupState state;
    private final ConsumerMembers members;
    private final TargetAssignment target;
    private final ConsumerHeartbeatProcessor heartbeats;
    private final ClassicProtocolMembers classicMembers;
    private final OffsetFencing offsetFencing;

    private ConsumerGroup(String groupId, int epoch, long stateSinceMs) {
        this.groupId = groupId;
        this.state = new ConsumerGroupState(Math.max(INITIAL_EPOCH, epoch), stateSinceMs);
        this.members = state.members;
        this.target = state.target;
        this.heartbeats = new ConsumerHeartbeatProcessor(state);
        this.classicMembers = new ClassicProtocolMembers(members, state.timeouts, state.reconciler);
        this.offsetFencing = new OffsetFencing(members);
    }

    /// Restores a group from its saved state. Members keep their epochs and partitions, and their
    /// sessions restart.
    public static ConsumerGroup restored(
            ConsumerGroupImage saved, ConsumerGroupSettings settings, long nowMs) {
        var group = fromImage(saved, settings, nowMs);
        group.members.onRestored();
        return group;
    }

    /// Creates a group that is new or was upgraded from a classic group. Unlike in [#restored],
    /// none of its state is saved yet.
    public static ConsumerGroup newOrUpgraded(
            ConsumerGroupImage image, ConsumerGroupSettings settings, long nowMs) {
        var group = fromImage(image, settings, nowMs);
        if (!group.isEmpty()) {
            var text = "upgraded to a consumer group: the first consumer protocol member joined";
            group.state.bumpGroupEpoch(RebalanceReason.of(Kind.PROTOCOL, text));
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
                    group.state.timeouts.renewSession(member, settings, nowMs);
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
        state.settings = current;
        try {
            return heartbeats.process(heartbeat, resolved, topics, nowMs);
        } finally {
            target.endRequest();
        }
    }

    /// Runs one request. Its changes, and those of the topics, increment the group epoch once.
    private <T> T inOneEpoch(TopicsSnapshot topics, Supplier<T> request) {
        try {
            state.refreshTopics(topics);
            return request.get();
        } finally {
            target.endRequest();
        }
    }

    /// Removes the members whose session timeout or rebalance timeout has elapsed.
    public void expire(long nowMs) {
        for (var member : state.timeouts.takeExpired(nowMs)) {
            state.remove(member, timeoutReason(member, nowMs), nowMs);
            target.endRequest();
        }
    }

    private RebalanceReason timeoutReason(ConsumerMember member, long nowMs) {
        return member.sessionDeadlineMs <= nowMs
                ? member.rebalanceReason(
                        Kind.SILENT,
                        "timed out: no heartbeat for %s ms"
                                .formatted(member.sessionTimeoutMs(state.settings)))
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
        state.settings = current;
        var error = classicMembers.validate(identity);
        if (error != Errors.NONE) {
            return error;
        }
        return inOneEpoch(
                topics,
                () -> {
                    state.assign(nowMs);
                    return classicMembers.heartbeat(identity, state.settings, nowMs);
                });
    }

    /// Processes the SyncGroup request of a classic protocol member. [#assigned(String)] returns
    /// its assignment.
    public Errors classicSync(ClassicMemberIdentity identity, long nowMs) {
        return classicMembers.sync(identity, state.settings, nowMs);
    }

    public ClassicProtocolMembers classicMembers() {
        return classicMembers;
    }

    /// Returns the member's current assignment, without the partitions pending revocation.
    public Set<PartitionId> assigned(String memberId) {
        var member = members.get(memberId);
        return member == null ? Set.of() : member.assigned();
    }

    /// Removes members of either protocol on a LeaveGroup request from a member or an admin client.
    /// The group epoch is incremented once, and only if a member is removed.
    public List<MemberLeaveResult> leave(
            List<LeavingMember> leaving, TopicsSnapshot topics, long nowMs) {
        try {
            var results = new ArrayList<MemberLeaveResult>();
            // All entries are validated first, so a member that is named twice succeeds twice.
            var removed = new LinkedHashMap<ConsumerMember, LeavingMember>();
            for (var each : leaving) {
                var id = each.memberId(); // May be empty for a static member.
                var member =
                        id.isEmpty() ? members.byInstanceId(each.instanceId()) : members.get(id);
                var error =
                        members.validateMember(member == null ? id : member.id, each.instanceId());
                if (error == Errors.NONE) {
                    removed.putIfAbsent(member, each);
                }
                results.add(new MemberLeaveResult(id, each.instanceId(), error));
            }
            removed.forEach((member, each) -> {
                state.refreshTopics(topics);
                state.remove(member, member.rebalanceReason(each.kind(), each.action()), nowMs);
            });
            return results;
        } finally {
            target.endRequest();
        }
    }

    /// Returns the rebalances since the last call.
    public List<RebalanceEvent> takeRebalanceEvents() {
        return state.pendingReasons.takeEvents();
    }

    /// Returns the time by which [#expire(long)] must be called, or [Long#MAX_VALUE] if no timeout
    /// is pending.
    public long wakeAtMs() {
        return state.timeouts.wakeAtMs();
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

    /// Returns the ids of the members that were added, changed or removed since the last save
    /// began.
    public Set<String> unsaved() {
        return members.unsaved();
    }

    /// Estimates the size of a command that has all members.
    long savedBytes() {
        return members.all().stream().mapToLong(member -> member.savedBytes(true)).sum();
    }

    /// Returns true if there are unsaved changes and no save is in flight.
    public boolean mayBeginSave() {
        return members.mayBeginSave();
    }

    /// Returns the oldest unsaved changes. No other save may begin until
    /// [#onSaveCompleted(boolean)] is called.
    public ChangeConsumerGroup beginSave(int coordinatorEpoch) {
        var changes = members.beginSave();
        return new ChangeConsumerGroup(
                groupId,
                target.groupEpoch(),
                state.stateSinceMs,
                changes.changed(),
                changes.removed(),
                changes.membersWithStoredTopics(),
                changes.replacesAll(),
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
        return members.all().stream().allMatch(state.reconciler::isReconciled)
                ? "Stable"
                : "Reconciling";
    }

    public ConsumerGroupView view() {
        return new ConsumerGroupView(
                groupId,
                stateName(),
                target.groupEpoch(),
                target.epoch(),
                state.assignorName(),
                members.all().stream()
                        .map(member ->
                                new ConsumerGroupView.Member(
                                        member.toImage(Set.of()), target.of(member)))
                        .toList());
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
        return state.stateSinceMs;
    }
}
