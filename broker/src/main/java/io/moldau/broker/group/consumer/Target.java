package io.moldau.broker.group.consumer;

import io.moldau.broker.group.consumer.Assignor.Subscriber;
import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Cause.Kind;
import io.moldau.broker.group.story.Moves;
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
final class Target {
    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    private final ConsumerMembers members;
    private final Map<Subscription, Map<Uuid, Integer>> found = new HashMap<>();
    private Map<String, Set<PartitionId>> shares = new HashMap<>();
    private @Nullable Topics topics;
    private @Nullable Set<String> subscribed;
    private int epoch;
    private int groupEpoch;
    private long assignedAtMs = LONG_AGO;

    /// Whether the current request has already incremented the group epoch.
    private boolean isBumped;

    Target(ConsumerMembers members, int epoch) {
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
    void outdate() {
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
        found.clear();
        subscribed = null;
    }

    /// An empty group has nothing to assign, and its next member does not wait for the interval.
    void onEmpty() {
        shares = new HashMap<>();
        epoch = groupEpoch;
        assignedAtMs = LONG_AGO;
    }

    /// The target assignment is not saved, so a restored member starts with what it owns.
    void restore(ConsumerMember member) {
        shares.put(member.id, PartitionId.copyOf(member.partitions));
    }

    Set<PartitionId> of(ConsumerMember member) {
        return shares.getOrDefault(member.id, Set.of());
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
        return find(member).keySet();
    }

    boolean hasSeenTopics() {
        return topics != null;
    }

    /// Switches to the current topics.
    ///
    /// @return the reason for a new assignment, if one is needed
    Optional<Cause> see(Topics current) {
        if (current.equals(topics)) {
            return Optional.empty();
        }
        boolean isFirst = topics == null;
        var before = partitionCounts();
        topics = current;
        found.clear();
        if (isFirst) {
            return isOutdated() || isSettled()
                    ? Optional.empty()
                    : Optional.of(
                            Cause.of(
                                    Kind.COORDINATOR,
                                    "the coordinator changed while partitions were being reassigned"));
        }
        return before.equals(partitionCounts())
                ? Optional.empty()
                : Optional.of(Cause.of(Kind.TOPICS, "subscribed topics were created or deleted, or partitions were added"));
    }

    /// Whether the restored assignment is a valid target: every member has reached the group epoch,
    /// owns only subscribed topics, and every partition has an owner.
    private boolean isSettled() {
        var wanted = new HashSet<PartitionId>();
        partitionCounts()
                .forEach((topic, count) -> {
                    for (int i = 0; i < count; i++) {
                        wanted.add(new PartitionId(topic, i));
                    }
                });
        return members.all().stream()
                        .allMatch(member ->
                                (member.epoch == epoch || member.isAway())
                                        && ownsOnlySubscribed(member))
                && wanted.equals(members.owned());
    }

    private boolean ownsOnlySubscribed(ConsumerMember member) {
        var subscribedIds = topicIdsOf(member);
        return member.partitions.stream()
                .allMatch(partition -> subscribedIds.contains(partition.topicId()));
    }

    private Map<Uuid, Integer> find(ConsumerMember member) {
        var known = topics;
        return known == null ? Map.of() : found.computeIfAbsent(member.subscription, known::of);
    }

    private Map<Uuid, Integer> partitionCounts() {
        var counts = new HashMap<Uuid, Integer>();
        members.all().stream().map(this::find).distinct().forEach(counts::putAll);
        return counts;
    }

    /// The names of the topics that the members subscribe to; empty while a regular expression is
    /// not resolved.
    Optional<Set<String>> subscribed() {
        if (subscribed == null) {
            var names = new HashSet<String>();
            for (var member : members.all()) {
                if (member.subscription.regex().isPresent() && member.resolvedRegex == null) {
                    return Optional.empty();
                }
                names.addAll(member.subscription.topics());
                names.addAll(member.subscription.regexTopics());
            }
            subscribed = Collections.unmodifiableSet(names);
        }
        return Optional.of(subscribed);
    }

    /// Recomputes the target assignment if it is outdated.
    ///
    /// @param intervalMs the minimum time since the previous computation
    /// @return the partitions that move; empty if no assignment was computed
    Optional<Moves> assign(Assignor assignor, long intervalMs, long nowMs) {
        if (!isOutdated() || nowMs - assignedAtMs < intervalMs) {
            return Optional.empty();
        }
        var before = shares;
        var subscribers =
                members.all().stream()
                        .map(member -> new Subscriber(member.id, find(member).keySet(), of(member)))
                        .toList();
        shares = new HashMap<>(assignor.assign(subscribers, partitionCounts(), racks()));
        epoch = groupEpoch;
        assignedAtMs = nowMs;
        return Optional.of(moves(before));
    }

    private Racks racks() {
        var ofMembers = new HashMap<String, String>();
        members.all()
                .forEach(member -> member.rackId.ifPresent(rack -> ofMembers.put(member.id, rack)));
        var known = topics;
        return ofMembers.isEmpty() || known == null
                ? Racks.NONE
                : new Racks(ofMembers, known::racksOf);
    }

    private Moves moves(Map<String, Set<PartitionId>> before) {
        var moved = new ArrayList<String>();
        before.forEach((memberId, share) -> {
            var now = shares.getOrDefault(memberId, Set.of());
            for (var partition : share) {
                if (!now.contains(partition) && topics != null) {
                    moved.add(topics.nameOf(partition));
                }
            }
        });
        return Moves.of(moved);
    }

    /// Transfers the target assignment of a restarted static member to its new member id.
    void inherit(ConsumerMember old, ConsumerMember heir) {
        var share = shares.remove(old.id);
        if (share != null) {
            shares.put(heir.id, share);
        }
    }
}
