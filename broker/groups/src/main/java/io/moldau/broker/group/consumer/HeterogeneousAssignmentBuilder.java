package io.moldau.broker.group.consumer;

import io.moldau.broker.group.consumer.Assignor.Subscriber;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Builds a uniform assignment for members with different subscriptions. Members keep their
/// partitions, and unassigned partitions go to the least loaded subscriber. Partitions then move
/// one at a time to a subscriber that has at least two fewer than their owner, until no such move
/// remains.
final class HeterogeneousAssignmentBuilder {
    private static final Comparator<MemberAssignment> BY_SIZE =
            Comparator.comparingInt(MemberAssignment::size)
                    .thenComparing(assignment -> assignment.memberId);

    private final Map<Uuid, Integer> partitionCounts;
    private final Map<String, MemberAssignment> assignments = new LinkedHashMap<>();
    private final Map<Uuid, List<MemberAssignment>> subscribersByTopic = new HashMap<>();
    private final Set<PartitionId> assignedPartitions = new HashSet<>();

    private static final class MemberAssignment {
        final String memberId;
        final Map<Uuid, Set<PartitionId>> byTopic = new HashMap<>();
        int size;

        MemberAssignment(String memberId) {
            this.memberId = memberId;
        }

        int size() {
            return size;
        }

        Set<PartitionId> of(Uuid topic) {
            return byTopic.getOrDefault(topic, Set.of());
        }

        void add(PartitionId partition) {
            byTopic.computeIfAbsent(partition.topicId(), _ -> new HashSet<>()).add(partition);
            size++;
        }

        void remove(PartitionId partition) {
            byTopic.get(partition.topicId()).remove(partition);
            size--;
        }
    }

    HeterogeneousAssignmentBuilder(
            List<Subscriber> subscribers, Map<Uuid, Integer> partitionCounts) {
        this.partitionCounts = partitionCounts;
        for (var member : subscribers) {
            var assignment = new MemberAssignment(member.memberId());
            assignments.put(member.memberId(), assignment);
            member.topics()
                    .forEach(topic ->
                            subscribersByTopic
                                    .computeIfAbsent(topic, _ -> new ArrayList<>())
                                    .add(assignment));
            member.currentTarget().stream()
                    .filter(partition ->
                            isAssignable(partition, member) && assignedPartitions.add(partition))
                    .forEach(assignment::add);
        }
    }

    private boolean isAssignable(PartitionId partition, Subscriber member) {
        return member.topics().contains(partition.topicId())
                && partition.partition() < partitionCounts.get(partition.topicId());
    }

    Map<String, Set<PartitionId>> assign() {
        // Topics with few subscribers are assigned first, because the other topics can compensate
        // for the imbalance.
        var topics = new ArrayList<>(subscribersByTopic.keySet());
        topics.sort(
                Comparator.comparingInt((Uuid topic) -> subscribersByTopic.get(topic).size())
                        .thenComparing(Comparator.naturalOrder()));
        topics.forEach(this::assignRemaining);
        boolean moved = true;
        while (moved) { // Terminates because each move reduces the imbalance.
            moved = false;
            for (var topic : topics) {
                moved |= balance(topic);
            }
        }
        var result = new HashMap<String, Set<PartitionId>>();
        assignments.forEach((memberId, assignment) -> {
            var all = new HashSet<PartitionId>();
            assignment.byTopic.values().forEach(all::addAll);
            result.put(memberId, all);
        });
        return result;
    }

    private void assignRemaining(Uuid topic) {
        var leastLoaded = new PriorityQueue<>(BY_SIZE);
        leastLoaded.addAll(subscribersByTopic.get(topic));
        for (int i = 0; i < partitionCounts.get(topic); i++) {
            var partition = new PartitionId(topic, i);
            if (assignedPartitions.add(partition)) {
                var assignment = leastLoaded.remove();
                assignment.add(partition);
                leastLoaded.add(assignment);
            }
        }
    }

    private boolean balance(Uuid topic) {
        boolean moved = false;
        while (true) {
            var leastLoaded = subscribersByTopic.get(topic).stream().min(BY_SIZE).orElseThrow();
            var mostLoaded =
                    subscribersByTopic.get(topic).stream()
                            .filter(assignment -> !assignment.of(topic).isEmpty())
                            .max(BY_SIZE);
            if (mostLoaded.isEmpty() || mostLoaded.get().size() - leastLoaded.size() < 2) {
                return moved;
            }
            var partition =
                    mostLoaded.get().of(topic).stream()
                            .max(UniformAssignor.PARTITION_ORDER)
                            .orElseThrow();
            mostLoaded.get().remove(partition);
            leastLoaded.add(partition);
            moved = true;
        }
    }
}
