package io.moldau.broker.group.consumer;

import com.google.re2j.PatternSyntaxException;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.broker.text.ClientRegex;
import io.moldau.metadata.TopicNames;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Validates and processes the heartbeats of one consumer group: joins, regular heartbeats and
/// leaves.
final class ConsumerHeartbeatProcessor {
    /// Leaves space in an entry of the metadata log for the rest of the member.
    private static final long SUBSCRIPTION_BYTES_MAX = 7 << 20;

    private final ConsumerGroupState state;
    private final ConsumerMembers members;
    private final TargetAssignment target;

    ConsumerHeartbeatProcessor(ConsumerGroupState state) {
        this.state = state;
        this.members = state.members;
        this.target = state.target;
    }

    ConsumerHeartbeatResult process(
            ConsumerHeartbeat heartbeat,
            @Nullable ResolvedRegex resolved,
            TopicsSnapshot topics,
            long nowMs) {
        return switch (heartbeat.memberEpoch()) {
            case ConsumerHeartbeat.LEAVING, ConsumerHeartbeat.LEAVING_TEMPORARILY ->
                    onLeave(heartbeat, topics, nowMs);
            case ConsumerHeartbeat.JOINING -> onJoin(heartbeat, resolved, topics, nowMs);
            default -> onRegularHeartbeat(heartbeat, resolved, topics, nowMs);
        };
    }

    private ConsumerHeartbeatResult onJoin(
            ConsumerHeartbeat heartbeat,
            @Nullable ResolvedRegex resolved,
            TopicsSnapshot topics,
            long nowMs) {
        var rejection = validateSubscription(heartbeat);
        if (rejection.isPresent()) {
            return rejection.get();
        }
        var staticMember = members.byInstanceId(heartbeat.instanceId());
        var member = staticMember == null ? members.get(heartbeat.memberId()) : staticMember;
        if (member == null) {
            if (members.size() >= state.settings.maxSize()) {
                return ConsumerHeartbeatResult.rejected(
                        Errors.GROUP_MAX_SIZE_REACHED,
                        "The group has reached its maximum size of %s members."
                                .formatted(members.size()));
            }
            state.refreshTopics(topics);
            if (members.size() == 0) {
                state.stateSinceMs = nowMs;
            }
            member = new ConsumerMember(heartbeat.memberId(), heartbeat.instanceId());
            members.add(member);
            if (updateMember(member, heartbeat, resolved, topics)) {
                state.bumpGroupEpoch(member.rebalanceReason(Kind.JOINED, "joined"));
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
            state.refreshTopics(topics);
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
        return validateSubscription(heartbeat)
                .orElseGet(() -> updateAndReconcile(member, heartbeat, resolved, topics, nowMs));
    }

    private Optional<ConsumerHeartbeatResult> validateSubscription(ConsumerHeartbeat heartbeat) {
        long bytes =
                heartbeat
                        .topics()
                        .map(topics -> TopicNames.sorted(topics).encodedBytes())
                        .orElse(0L);
        if (bytes > SUBSCRIPTION_BYTES_MAX) {
            return Optional.of(
                    ConsumerHeartbeatResult.rejected(
                            Errors.INVALID_REQUEST,
                            "The subscribed topic names have %s bytes, more than the limit of %s. Subscribe with a regular expression."
                                    .formatted(bytes, SUBSCRIPTION_BYTES_MAX)));
        }
        try {
            heartbeat.topicRegex().ifPresent(ClientRegex::compile);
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
        state.refreshTopics(topics);
        var before = member.subscription;
        var assignorBefore = member.assignor;
        if (updateMember(member, heartbeat, resolved, topics)) {
            boolean isRequested =
                    !before.topics().equals(member.subscription.topics())
                            || !before.regex().equals(member.subscription.regex())
                            || !assignorBefore.equals(member.assignor);
            state.bumpGroupEpoch(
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
        var assignorBefore = mayChangeAssignor ? state.assignorName() : null;
        if (member.update(heartbeat)) {
            members.markChanged(member);
        }
        state.regexes.update(member, resolved, topics);
        if (resolved != null || !before.equals(member.subscription)) {
            target.onSubscriptionChanged();
        }
        return !before.hasSameTopicsAs(member.subscription)
                || (mayChangeAssignor && !state.assignorName().equals(assignorBefore));
    }

    private ConsumerHeartbeatResult reconcile(
            ConsumerMember member, ConsumerHeartbeat heartbeat, long nowMs) {
        boolean isBehind = heartbeat.memberEpoch() != member.epoch || member.needsFullAssignment;
        member.needsFullAssignment = false;
        state.timeouts.renewSession(member, state.settings, nowMs);
        state.assign(nowMs);
        int acknowledgedEpoch = member.isClassic() ? member.epoch : heartbeat.memberEpoch();
        boolean isAssignmentChanged =
                state.reconciler.reconcile(member, heartbeat.owned(), acknowledgedEpoch, nowMs);
        if (member.isClassic()) {
            state.timeouts.startRebalanceTimeout(member, nowMs); // Runs until it sends SyncGroup.
        }
        boolean isWaiting = member.hasUnreleasedPartitions || target.isOutdated();
        return new ConsumerHeartbeatResult(
                Errors.NONE,
                "",
                member.id,
                member.epoch,
                isWaiting
                        ? state.settings.waitingIntervalMs()
                        : state.settings.heartbeatIntervalMs(),
                isAssignmentChanged || isBehind || heartbeat.isFullRequest()
                        ? Optional.of(member.assigned())
                        : Optional.empty());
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
            state.timeouts.maybeCancelRebalanceTimeout(member);
            member.assignmentEpochs.replaceAll((_, _) -> 0);
            members.markChanged(member);
        } else {
            state.refreshTopics(topics);
            state.remove(member, member.rebalanceReason(Kind.LEFT, "left"), nowMs);
        }
        return ConsumerHeartbeatResult.left(leave);
    }
}
