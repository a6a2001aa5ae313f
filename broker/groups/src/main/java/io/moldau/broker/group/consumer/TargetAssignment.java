package io.moldau.broker.group.consumer;

import io.moldau.broker.group.consumer.Assignor.Subscriber;
import io.moldau.broker.group.history.MovedPartitions;
import io.moldau.broker.group.history.RebalanceReason;
import io.moldau.broker.group.history.RebalanceReason.Kind;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The assignment that the members of a consumer group converge to. It is recomputed, with a new
/// epoch, after a change of members, subscriptions or topics.
final class TargetAssignment {
    private static final long NEVER_ASSIGNED = Long.MIN_VALUE / 2;

    private final ConsumerMembers members;
    private final Map<MemberSubscription, Map<Uuid, Integer>> partitionCountsBySubscription =
            new HashMap<>();
    private Map<String, Set<PartitionId>> assignments = new HashMap<>();
    private @Nullable TopicsSnapshot topics;
    private @Nullable Set<String> subscribedTopics;
    private int epoch;
    private int groupEpoch;
    private long assignedAtMs = NEVER_ASSIGNED;

    /// Whether the current request has already incremented the group epoch.
    private boolean isBumped;

    TargetAssignment(ConsumerMembers members, int epoch) {
        this.members = members;
        this.epoch = epoch;
        this.groupEpoch = epoch;
    }

    /// The assignment epoch, which members converge to.
    int epoch() {
        return epoch;
    }

    /// Ahead of [#epoch()] until the target assignment is computed.
    int groupEpoch() {
        return groupEpoch;
    }

    boolean isOutdated() {
        return groupEpoch > epoch;
    }

    /// Increments the group epoch, at most once until [#endRequest()].
    void bumpGroupEpoch() {
        if (!isBumped) {
            groupEpoch++;
            isBumped = true;
        }
    }

    void endRequest() {
        isBumped = false;
    }

    /// Must be called when a member joins, leaves or changes its subscription.
    void onSubscriptionChanged() {
        partitionCountsBySubscription.clear();
        subscribedTopics = null;
    }

    /// An empty group has nothing to assign, and its next member does not wait for the interval.
    void onEmpty() {
        assignments = new HashMap<>();
        epoch = groupEpoch;
        assignedAtMs = NEVER_ASSIGNED;
    }

    /// The target assignment is not saved, so a restored member starts with what it owns.
    void restore(ConsumerMember member) {
        assignments.put(member.id, PartitionId.copyOf(member.partitions));
    }

    Set<PartitionId> of(ConsumerMember member) {
        return assignments.getOrDefault(member.id, Set.of());
    }

    /// The member's target without the topics that it no longer subscribes to, or may no longer
    /// describe. These remain in the target until the next assignment.
    Set<PartitionId> assignable(ConsumerMember member) {
        if (!isOutdated() || topics == null) {
            return of(member);
        }
        var subscribedIds = topicIdsOf(member);
        return of(member).stream()
                .filter(partition -> subscribedIds.contains(partition.topicId()))
                .collect(Collectors.toSet());
    }

    Set<Uuid> topicIdsOf(ConsumerMember member) {
        return partitionCountsOf(member).keySet();
    }

    boolean hasTopics() {
        return topics != null;
    }

    /// Switches to the current topics.
    ///
    /// @return the reason for a new assignment, if one is needed
    Optional<RebalanceReason> updateTopics(TopicsSnapshot current) {
        if (current.equals(topics)) {
            return Optional.empty();
        }
        boolean isFirst = topics == null;
        var before = partitionCounts();
        topics = current;
        partitionCountsBySubscription.clear();
        if (isFirst) {
            return isOutdated() || isValidTarget()
                    ? Optional.empty()
                    : Optional.of(
                            RebalanceReason.of(
                                    Kind.COORDINATOR,
                                    "the coordinator changed while partitions were being"
                                            + " reassigned"));
        }
        return before.equals(partitionCounts())
                ? Optional.empty()
                : Optional.of(
                        RebalanceReason.of(
                                Kind.TOPICS,
                                "subscribed topics were created or deleted, or partitions were"
                                        + " added"));
    }

    /// Whether the restored assignment is a valid target: every member has reached the group epoch,
    /// owns only subscribed topics, and every partition has an owner. The epoch of a member that
    /// has left temporarily is unknown, so it may still own partitions that other members wait for.
    private boolean isValidTarget() {
        var expected = new HashSet<PartitionId>();
        partitionCounts()
                .forEach((topic, count) -> {
                    for (int i = 0; i < count; i++) {
                        expected.add(new PartitionId(topic, i));
                    }
                });
        return members.all().stream()
                        .allMatch(member ->
                                (member.epoch == epoch
                                                || (member.hasLeftTemporarily()
                                                        && members.size() == 1))
                                        && ownsOnlySubscribed(member))
                && expected.equals(members.owned());
    }

    private boolean ownsOnlySubscribed(ConsumerMember member) {
        var subscribedIds = topicIdsOf(member);
        return member.partitions.stream()
                .allMatch(partition -> subscribedIds.contains(partition.topicId()));
    }

    private Map<Uuid, Integer> partitionCountsOf(ConsumerMember member) {
        var snapshot = topics;
        return snapshot == null
                ? Map.of()
                : partitionCountsBySubscription.computeIfAbsent(member.subscription, snapshot::of);
    }

    private Map<Uuid, Integer> partitionCounts() {
        var counts = new HashMap<Uuid, Integer>();
        members.all().stream().map(this::partitionCountsOf).distinct().forEach(counts::putAll);
        return counts;
    }

    /// The names of the topics that the members subscribe to; empty while a regular expression is
    /// not resolved.
    Optional<Set<String>> subscribedTopics() {
        if (subscribedTopics == null) {
            var names = new HashSet<String>();
            for (var member : members.all()) {
                if (member.subscription.regex().isPresent() && member.resolvedRegex == null) {
                    return Optional.empty();
                }
                names.addAll(member.subscription.topics());
                names.addAll(member.subscription.regexTopics());
            }
            subscribedTopics = Collections.unmodifiableSet(names);
        }
        return Optional.of(subscribedTopics);
    }

    /// Recomputes the target assignment if it is outdated.
    ///
    /// @param intervalMs the minimum time since the previous computation
    /// @return the partitions that move; empty if no assignment was computed
    Optional<MovedPartitions> assign(Assignor assignor, long intervalMs, long nowMs) {
        if (!isOutdated() || nowMs - assignedAtMs < intervalMs) {
            return Optional.empty();
        }
        var before = assignments;
        var subscribers =
                members.all().stream()
                        .map(member ->
                                new Subscriber(
                                        member.id, partitionCountsOf(member).keySet(), of(member)))
                        .toList();
        assignments = new HashMap<>(assignor.assign(subscribers, partitionCounts(), racks()));
        epoch = groupEpoch;
        assignedAtMs = nowMs;
        return Optional.of(movedPartitions(before));
    }

    private RackTopology racks() {
        var memberRacks = new HashMap<String, String>();
        members.all()
                .forEach(member ->
                        member.rackId.ifPresent(rack -> memberRacks.put(member.id, rack)));
        var snapshot = topics;
        return memberRacks.isEmpty() || snapshot == null
                ? RackTopology.NONE
                : new RackTopology(memberRacks, snapshot::racksOf);
    }

    private MovedPartitions movedPartitions(Map<String, Set<PartitionId>> before) {
        var moved = new ArrayList<String>();
        before.forEach((memberId, assignment) -> {
            var current = assignments.getOrDefault(memberId, Set.of());
            for (var partition : assignment) {
                if (!current.contains(partition) && topics != null) {
                    moved.add(topics.nameOf(partition));
                }
            }
        });
        return MovedPartitions.of(moved);
    }

    /// Transfers the target assignment of a restarted static member to its new member id.
    void inherit(ConsumerMember old, ConsumerMember replacement) {
        var assignment = assignments.remove(old.id);
        if (assignment != null) {
            assignments.put(replacement.id, assignment);
        }
    }
}
