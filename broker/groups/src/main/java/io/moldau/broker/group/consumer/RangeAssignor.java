package io.moldau.broker.group.consumer;

import io.moldau.broker.group.consumer.Assignor.Subscriber;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// Splits each topic into contiguous partition ranges, one for each subscribed member. Topics with
/// the same partition count and the same subscribers are therefore co-partitioned, as joins
/// require.
///
/// Members keep their order and new members are appended, so partitions move only as far as the new
/// range sizes require.
final class RangeAssignor implements Assignor {

    @Override
    public Map<String, Set<PartitionId>> assign(
            List<Subscriber> subscribers, Map<Uuid, Integer> partitionCounts, RackTopology racks) {
        var ownersByTopic = new HashMap<Uuid, TreeMap<Integer, String>>();
        var firstPartitions = new HashMap<String, Integer>();
        var assignments = new HashMap<String, Set<PartitionId>>();
        for (var member : subscribers) {
            assignments.put(member.memberId(), new HashSet<>());
            for (var partition : member.currentTarget()) {
                int index = partition.partition();
                firstPartitions.merge(member.memberId(), index, Math::min);
                ownersByTopic
                        .computeIfAbsent(partition.topicId(), _ -> new TreeMap<>())
                        .put(index, member.memberId());
            }
        }
        var sortedMembers = new ArrayList<>(subscribers);
        sortedMembers.sort(
                Comparator.comparingInt((Subscriber member) ->
                                firstPartitions.getOrDefault(member.memberId(), Integer.MAX_VALUE))
                        .thenComparing(Subscriber::memberId));
        membersByTopic(sortedMembers)
                .forEach((topic, memberIds) -> {
                    var currentOwners = ownersByTopic.getOrDefault(topic, new TreeMap<>()).values();
                    int count = partitionCounts.get(topic);
                    assignRanges(
                            topic, count, ranked(memberIds, currentOwners, count), assignments);
                });
        return assignments;
    }

    /// Returns the subscribers of each topic, in order. Usually all topics have the same
    /// subscribers.
    private static Map<Uuid, Set<String>> membersByTopic(List<Subscriber> sortedMembers) {
        var byTopic = new HashMap<Uuid, Set<String>>();
        if (UniformAssignor.isHomogeneous(sortedMembers)) {
            var all = new LinkedHashSet<String>();
            sortedMembers.forEach(member -> all.add(member.memberId()));
            sortedMembers.stream()
                    .limit(1)
                    .forEach(member -> member.topics().forEach(topic -> byTopic.put(topic, all)));
            return byTopic;
        }
        for (var member : sortedMembers) {
            for (var topic : member.topics()) {
                byTopic.computeIfAbsent(topic, _ -> new LinkedHashSet<>()).add(member.memberId());
            }
        }
        return byTopic;
    }

    /// Selects at most one member per partition. Members that already have partitions of the topic
    /// come first, in partition order.
    private static List<String> ranked(
            Set<String> memberIds, Iterable<String> currentOwners, int count) {
        var ranked = new LinkedHashSet<String>();
        for (var memberId : currentOwners) {
            if (memberIds.contains(memberId)) {
                ranked.add(memberId);
            }
        }
        for (var memberId : memberIds) {
            if (ranked.size() >= count) {
                break;
            }
            ranked.add(memberId);
        }
        return List.copyOf(ranked);
    }

    private static void assignRanges(
            Uuid topic,
            int count,
            List<String> memberIds,
            Map<String, Set<PartitionId>> assignments) {
        if (count == 0) {
            return;
        }
        int minQuota = count / memberIds.size();
        int extraPartitions = count % memberIds.size();
        int next = 0;
        for (int i = 0; i < memberIds.size() && next < count; i++) {
            int end = next + minQuota + (i < extraPartitions ? 1 : 0);
            var assignment = assignments.get(memberIds.get(i));
            while (next < end) {
                assignment.add(new PartitionId(topic, next++));
            }
        }
    }
}
