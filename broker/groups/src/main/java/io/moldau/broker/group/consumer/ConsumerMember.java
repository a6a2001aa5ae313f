package io.moldau.broker.group.consumer;

import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.ConsumerGroupImage.Classic;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.TopicNames;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A member of a consumer group. Only [ConsumerMembers] and the group's request processing modify
/// it.
final class ConsumerMember {
    static final long NEVER = Long.MAX_VALUE;

    /// The [#previousEpoch] of a classic protocol member whose group was upgraded during a
    /// rebalance, until it rejoins. It may not have received all of its [#partitions].
    static final int REJOIN_PENDING = -1;

    private static final int FIXED_BYTES = 256;

    /// With a topic of its own.
    private static final int PARTITION_BYTES = 32;

    final String id;
    final Optional<String> instanceId;
    Optional<String> rackId = Optional.empty();
    Optional<String> assignor = Optional.empty();
    String clientId = "";
    String clientHost = "";
    int rebalanceTimeoutMs;
    MemberSubscription subscription = MemberSubscription.NONE;

    /// The topics that the store is known to have for this member.
    @Nullable TopicNames storedTopics;

    /// The last resolution of its regular expression with its own principal, on this coordinator.
    @Nullable ResolvedRegex resolvedRegex;

    /// Present if the member uses the classic protocol. Its member epoch is then its generation.
    Optional<Classic> classic = Optional.empty();

    /// The member epoch, which is the assignment epoch that the member has reached.
    int epoch;

    /// The last epoch that the member acknowledged before [#epoch]. It may still use this one if it
    /// missed a response.
    int previousEpoch;

    /// The member epoch in which each of [#partitions] was assigned (KIP-1251).
    final Map<PartitionId, Integer> assignmentEpochs = new HashMap<>();

    /// The partitions that it owns, including those pending revocation.
    final Set<PartitionId> partitions = assignmentEpochs.keySet();

    /// The partitions that the member has been asked to revoke.
    Set<PartitionId> pendingRevocation = Set.of();

    /// True after a coordinator failover, until the next response. The previous coordinator may
    /// have asked the member to revoke partitions that it now keeps, so that response must contain
    /// the full assignment.
    boolean needsFullAssignment;

    /// True if other members still own partitions of this member's target assignment.
    boolean hasUnreleasedPartitions;

    long sessionDeadlineMs = NEVER;
    long revocationDeadlineMs = NEVER;

    ConsumerMember(String id, Optional<String> instanceId) {
        this.id = id;
        this.instanceId = instanceId;
    }

    static ConsumerMember restored(ConsumerGroupImage.Member saved) {
        var member = new ConsumerMember(saved.memberId(), Optional.ofNullable(saved.instanceId()));
        member.rackId = Optional.ofNullable(saved.rackId());
        member.assignor = Optional.ofNullable(saved.assignor());
        member.clientId = saved.clientId();
        member.clientHost = saved.clientHost();
        member.rebalanceTimeoutMs = saved.rebalanceTimeoutMs();
        member.subscription =
                new MemberSubscription(
                        TopicNames.sorted(saved.topics()),
                        Optional.ofNullable(saved.topicRegex()),
                        Set.of());
        member.epoch = saved.epoch();
        member.previousEpoch = saved.previousEpoch();
        // Older nodes save no assignment epochs; they accept commits from the previous epoch.
        int fallback =
                saved.previousEpoch() > 0 ? saved.previousEpoch() : Math.max(0, saved.epoch());
        for (var partition : saved.partitions()) {
            member.assignmentEpochs.put(
                    partition, saved.assignmentEpochs().getOrDefault(partition, fallback));
        }
        member.classic = Optional.ofNullable(saved.classic());
        member.needsFullAssignment = true;
        return member;
    }

    /// Estimates the size of [#toImage] in a command.
    long savedBytes(boolean withTopics) {
        return FIXED_BYTES
                + (long) PARTITION_BYTES * partitions.size()
                + (withTopics ? subscription.names().encodedBytes() : 0)
                + clientId.length()
                + subscription.regex().map(String::length).orElse(0)
                + classic.stream()
                        .flatMap(metadata -> metadata.protocols().stream())
                        .mapToLong(protocol -> protocol.metadata().size())
                        .sum();
    }

    ConsumerGroupImage.Member toImage(Set<PartitionId> withheld) {
        var saved = new HashMap<>(assignmentEpochs);
        saved.keySet().removeIf(withheld::contains);
        return new ConsumerGroupImage.Member(
                id,
                instanceId.orElse(null),
                rackId.orElse(null),
                clientId,
                clientHost,
                rebalanceTimeoutMs,
                subscription.names(),
                subscription.regex().orElse(null),
                assignor.orElse(null),
                epoch,
                previousEpoch,
                PartitionId.copyOf(saved.keySet()),
                classic.orElse(null),
                Collections.unmodifiableMap(saved));
    }

    /// Takes over the state of `old`, the entry of this static member before its restart.
    void inherit(ConsumerMember old) {
        assignmentEpochs.putAll(old.assignmentEpochs);
        rebalanceTimeoutMs = old.rebalanceTimeoutMs;
        subscription = old.subscription;
        assignor = old.assignor;
        rackId = old.rackId;
    }

    /// Whether the member has owned the partition without interruption since `memberEpoch`.
    boolean ownsSince(PartitionId partition, int memberEpoch) {
        var assignmentEpoch = assignmentEpochs.get(partition);
        return assignmentEpoch != null && assignmentEpoch <= memberEpoch;
    }

    /// Returns true if the heartbeat changes the subscription or the requested assignor.
    private boolean changesSubscriptionOrAssignor(ConsumerHeartbeat heartbeat) {
        return !subscriptionAfter(heartbeat).equals(subscription)
                || (heartbeat.assignor().isPresent() && !heartbeat.assignor().equals(assignor));
    }

    private MemberSubscription subscriptionAfter(ConsumerHeartbeat heartbeat) {
        var regex = heartbeat.regexOr(subscription.regex());
        return new MemberSubscription(
                heartbeat.topics().map(TopicNames::sorted).orElse(subscription.names()),
                regex,
                regex.equals(subscription.regex()) ? subscription.regexTopics() : Set.of());
    }

    /// Applies the member's fields from a heartbeat.
    ///
    /// @return whether any field changed
    boolean update(ConsumerHeartbeat heartbeat) {
        var newClassic =
                heartbeat.memberEpoch() == ConsumerHeartbeat.JOINING
                        ? heartbeat.classic()
                        : classic;
        boolean isChanged =
                changesSubscriptionOrAssignor(heartbeat)
                        || isRejoinPending()
                        || !newClassic.equals(classic)
                        || (heartbeat.rackId().isPresent() && !heartbeat.rackId().equals(rackId))
                        || (heartbeat.rebalanceTimeoutMs() >= 0
                                && heartbeat.rebalanceTimeoutMs() != rebalanceTimeoutMs)
                        || !heartbeat.clientId().equals(clientId)
                        || !heartbeat.clientHost().equals(clientHost);
        previousEpoch = isRejoinPending() ? epoch : previousEpoch;
        subscription = subscriptionAfter(heartbeat);
        classic = newClassic;
        assignor = isClassic() ? Optional.empty() : heartbeat.assignor().or(() -> assignor);
        rackId = heartbeat.rackId().or(() -> rackId);
        rebalanceTimeoutMs =
                heartbeat.rebalanceTimeoutMs() >= 0
                        ? heartbeat.rebalanceTimeoutMs()
                        : rebalanceTimeoutMs;
        clientId = heartbeat.clientId();
        clientHost = heartbeat.clientHost();
        return isChanged;
    }

    /// Returns the owned partitions that are not pending revocation.
    Set<PartitionId> assigned() {
        if (pendingRevocation.isEmpty()) {
            return PartitionId.copyOf(partitions);
        }
        var assigned = new HashSet<>(partitions);
        assigned.removeAll(pendingRevocation);
        return Collections.unmodifiableSet(assigned);
    }

    /// Creates a rebalance reason that names this member.
    RebalanceReason rebalanceReason(Kind kind, String action) {
        return new RebalanceReason(kind, id, clientId, description() + " " + action);
    }

    boolean hasLeftTemporarily() {
        return epoch == ConsumerHeartbeat.LEAVING_TEMPORARILY;
    }

    boolean isRejoinPending() {
        return previousEpoch == REJOIN_PENDING;
    }

    boolean isClassic() {
        return classic.isPresent();
    }

    /// Returns true if the member supports this classic protocol. Always true for a consumer
    /// protocol member.
    boolean supportsProtocol(String protocol) {
        return classic.map(metadata ->
                        metadata.protocols().stream()
                                .anyMatch(supported -> supported.name().equals(protocol)))
                .orElse(true);
    }

    /// Returns the session timeout. A classic protocol member sets its own.
    int sessionTimeoutMs(ConsumerGroupSettings settings) {
        return classic.map(Classic::sessionTimeoutMs).orElse(settings.sessionTimeoutMs());
    }

    /// Identifies the member in log messages and rebalance reasons.
    String description() {
        return "%s (client %s %s%s)"
                .formatted(
                        id, clientId, clientHost, instanceId.map(i -> ", static " + i).orElse(""));
    }
}
