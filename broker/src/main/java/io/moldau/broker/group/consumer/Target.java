package io.moldau.broker.group.consumer;

import io.moldau.broker.group.consumer.Assignor.Subscriber;
import io.moldau.broker.group.story.Cause;
import io.moldau.broker.group.story.Cause.Kind;
import io.moldau.broker.group.story.Moves;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Who is to have which partition in the end. Worked out anew, in a new epoch, whenever members,
/// their subscriptions or the topics have changed.
final class Target {
    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    private final ConsumerMembers members;
    private final Map<Subscription, Map<Uuid, Integer>> found = new HashMap<>();
    private Map<String, Set<PartitionId>> shares = new HashMap<>();
    private @Nullable Topics topics;
    private int epoch;
    private long assignedAtMs = LONG_AGO;

    /// Something has changed since.
    private boolean isOutdated;

    Target(ConsumerMembers members, int epoch) {
        this.members = members;
        this.epoch = epoch;
    }

    /// The epoch of what is known, which members come to.
    int epoch() {
        return epoch;
    }

    /// The epoch that the group is in; ahead of [#epoch()] until the shares are worked out.
    int groupEpoch() {
        return isOutdated ? epoch + 1 : epoch;
    }

    boolean isOutdated() {
        return isOutdated;
    }

    void outdate() {
        isOutdated = true;
    }

    Set<PartitionId> of(ConsumerMember member) {
        return shares.getOrDefault(member.id, Set.of());
    }

    /// Looks whether other topics are there than before.
    ///
    /// @return why the shares are outdated now, if they were not before
    Optional<Cause> see(Topics current) {
        if (current.equals(topics)) {
            return Optional.empty();
        }
        boolean isFirst = topics == null;
        topics = current;
        var before = Map.copyOf(found);
        found.clear();
        members.all().forEach(this::find);
        boolean differs = isFirst ? !isSettled() : !found.equals(before);
        if (isOutdated || !differs) {
            return Optional.empty();
        }
        isOutdated = true;
        return Optional.of(
                isFirst
                        ? Cause.of(
                                Kind.COORDINATOR,
                                "partitions were changing hands when the coordinator changed")
                        : Cause.of(Kind.TOPICS, "topics came or went, or got more partitions"));
    }

    /// After a change of the coordinator nobody knows the shares. But where every member has come
    /// to the group's epoch and no partition is without an owner, everybody has its share.
    private boolean isSettled() {
        var wanted = new HashSet<PartitionId>();
        partitionCounts()
                .forEach((topic, count) -> {
                    for (int i = 0; i < count; i++) {
                        wanted.add(new PartitionId(topic, i));
                    }
                });
        members.all()
                .forEach(member -> shares.put(member.id, PartitionId.copyOf(member.partitions)));
        return members.all().stream().allMatch(member -> member.epoch == epoch || member.isAway())
                && wanted.equals(members.owned());
    }

    private Map<Uuid, Integer> find(ConsumerMember member) {
        var known = topics;
        return known == null ? Map.of() : found.computeIfAbsent(member.subscription, known::of);
    }

    private Map<Uuid, Integer> partitionCounts() {
        var counts = new HashMap<Uuid, Integer>();
        found.values().forEach(counts::putAll);
        return counts;
    }

    /// What the members read together; empty before topics were looked at for all of them.
    Optional<Set<Uuid>> subscribed() {
        return topics == null || isOutdated
                ? Optional.empty()
                : Optional.of(partitionCounts().keySet());
    }

    /// Works the shares out, if they are outdated.
    ///
    /// @param intervalMs the least time since that was done last
    /// @return what moves by that; empty if it was not done
    Optional<Moves> assign(Assignor assignor, long intervalMs, long nowMs) {
        if (!isOutdated || nowMs - assignedAtMs < intervalMs) {
            return Optional.empty();
        }
        var before = shares;
        found.clear();
        var subscribers =
                members.all().stream()
                        .map(member -> new Subscriber(member.id, find(member).keySet(), of(member)))
                        .toList();
        shares = new HashMap<>(assignor.assign(subscribers, partitionCounts(), racks()));
        epoch++;
        isOutdated = false;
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

    /// A static member is another process from now on.
    void inherit(ConsumerMember old, ConsumerMember heir) {
        var share = shares.remove(old.id);
        if (share != null) {
            shares.put(heir.id, share);
        }
    }
}
