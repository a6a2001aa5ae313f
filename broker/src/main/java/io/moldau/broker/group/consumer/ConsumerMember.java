package io.moldau.broker.group.consumer;

import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Cause.Kind;
import io.moldau.metadata.ConsumerGroupImage;
import io.moldau.metadata.ConsumerGroupImage.Classic;
import io.moldau.metadata.PartitionId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A member of a consumer group. Only [ConsumerMembers] and the group's request processing modify
/// it.
final class ConsumerMember {
    static final long NEVER = Long.MAX_VALUE;

    final String id;
    final Optional<String> instanceId;
    Optional<String> rackId = Optional.empty();
    Optional<String> assignor = Optional.empty();
    String clientId = "";
    String clientHost = "";
    int rebalanceTimeoutMs;
    Subscription subscription = Subscription.NONE;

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
    Set<PartitionId> leaving = Set.of();

    /// True after a coordinator failover, until the next response. The previous coordinator may
    /// have asked the member to revoke partitions that it now keeps, so that response must contain
    /// the full assignment.
    boolean isToldByOthers;

    /// True if other members still own partitions of this member's target assignment.
    boolean waits;

    long sessionDeadlineMs = NEVER;
    long releaseDeadlineMs = NEVER;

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
                new Subscription(
                        Set.copyOf(saved.topics()),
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
        member.isToldByOthers = true;
        return member;
    }

    ConsumerGroupImage.Member saved() {
        return new ConsumerGroupImage.Member(
                id,
                instanceId.orElse(null),
                rackId.orElse(null),
                clientId,
                clientHost,
                rebalanceTimeoutMs,
                List.copyOf(new TreeSet<>(subscription.topics())),
                subscription.regex().orElse(null),
                assignor.orElse(null),
                epoch,
                previousEpoch,
                PartitionId.copyOf(partitions),
                classic.orElse(null),
                Collections.unmodifiableMap(new HashMap<>(assignmentEpochs)));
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
    private boolean wantsOther(Heartbeat beat) {
        return !wanted(beat).equals(subscription)
                || (beat.assignor().isPresent() && !beat.assignor().equals(assignor));
    }

    private Subscription wanted(Heartbeat beat) {
        var regex = beat.regexOr(subscription.regex());
        return new Subscription(
                beat.topics().map(Set::copyOf).orElse(subscription.topics()),
                regex,
                regex.equals(subscription.regex()) ? subscription.regexTopics() : Set.of());
    }

    /// Applies the member's fields from a heartbeat.
    ///
    /// @return whether any field changed
    boolean learn(Heartbeat beat) {
        var speaks = beat.memberEpoch() == Heartbeat.JOINING ? beat.classic() : classic;
        boolean isNews =
                wantsOther(beat)
                        || !speaks.equals(classic)
                        || (beat.rackId().isPresent() && !beat.rackId().equals(rackId))
                        || (beat.rebalanceTimeoutMs() >= 0
                                && beat.rebalanceTimeoutMs() != rebalanceTimeoutMs)
                        || !beat.clientId().equals(clientId)
                        || !beat.clientHost().equals(clientHost);
        subscription = wanted(beat);
        classic = speaks;
        assignor = isClassic() ? Optional.empty() : beat.assignor().or(() -> assignor);
        rackId = beat.rackId().or(() -> rackId);
        rebalanceTimeoutMs =
                beat.rebalanceTimeoutMs() >= 0 ? beat.rebalanceTimeoutMs() : rebalanceTimeoutMs;
        clientId = beat.clientId();
        clientHost = beat.clientHost();
        return isNews;
    }

    /// Returns the owned partitions that are not pending revocation.
    Set<PartitionId> assigned() {
        if (leaving.isEmpty()) {
            return PartitionId.copyOf(partitions);
        }
        var assigned = new HashSet<>(partitions);
        assigned.removeAll(leaving);
        return Collections.unmodifiableSet(assigned);
    }

    /// Creates a rebalance reason that names this member.
    Cause cause(Kind kind, String what) {
        return new Cause(kind, id, clientId, described() + " " + what);
    }

    boolean isAway() {
        return epoch == Heartbeat.AWAY;
    }

    boolean isClassic() {
        return classic.isPresent();
    }

    /// Returns true if the member supports this classic protocol. Always true for a consumer
    /// protocol member.
    boolean offers(String protocol) {
        return classic.map(said ->
                        said.protocols().stream()
                                .anyMatch(offered -> offered.name().equals(protocol)))
                .orElse(true);
    }

    /// Returns the session timeout. A classic protocol member sets its own.
    int sessionTimeoutMs(ConsumerGroupSettings settings) {
        return classic.map(Classic::sessionTimeoutMs).orElse(settings.sessionTimeoutMs());
    }

    /// Identifies the member in log messages and rebalance reasons.
    String described() {
        return "%s (client %s %s%s)"
                .formatted(
                        id, clientId, clientHost, instanceId.map(i -> ", static " + i).orElse(""));
    }
}
