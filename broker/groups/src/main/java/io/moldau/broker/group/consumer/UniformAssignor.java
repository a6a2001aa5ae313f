package io.moldau.broker.group.consumer;

import io.moldau.broker.group.consumer.Assignor.Subscriber;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Assigns each member the same number of partitions, within one, and moves as few partitions as
/// possible. A partition that moves preferably goes to a member in a rack with one of its replicas.
/// [HeterogeneousAssignmentBuilder] handles groups whose members have different subscriptions.
final class UniformAssignor implements Assignor {
    static final Comparator<PartitionId> PARTITION_ORDER =
            Comparator.comparingInt(PartitionId::partition).thenComparing(PartitionId::topicId);

    @Override
    public Map<String, Set<PartitionId>> assign(
            List<Subscriber> subscribers, Map<Uuid, Integer> partitionCounts, RackTopology racks) {
        if (subscribers.isEmpty()) {
            return Map.of();
        }
        return isHomogeneous(subscribers)
                ? assignHomogeneous(subscribers, partitionCounts, racks)
                : new HeterogeneousAssignmentBuilder(subscribers, partitionCounts).assign();
    }

    static boolean isHomogeneous(List<Subscriber> subscribers) {
        return subscribers.stream()
                .allMatch(member -> member.topics().equals(subscribers.getFirst().topics()));
    }

    private static Map<String, Set<PartitionId>> assignHomogeneous(
            List<Subscriber> subscribers, Map<Uuid, Integer> partitionCounts, RackTopology racks) {
        var unassigned = new HashSet<PartitionId>();
        for (var topic : subscribers.getFirst().topics()) {
            for (int i = 0; i < partitionCounts.get(topic); i++) {
                unassigned.add(new PartitionId(topic, i));
            }
        }
        int minQuota = unassigned.size() / subscribers.size();
        int extraPartitions = unassigned.size() % subscribers.size();
        var assignments = new HashMap<String, Set<PartitionId>>();
        for (var member : subscribers) {
            var current = member.currentTarget().stream().filter(unassigned::contains).toList();
            // A member above the minimum keeps one extra partition while extras remain, because
            // giving that to another member would cost a move.
            boolean keepsExtra = current.size() > minQuota && extraPartitions > 0;
            extraPartitions -= keepsExtra ? 1 : 0;
            int quota = keepsExtra ? minQuota + 1 : minQuota;
            var kept =
                    current.size() <= quota
                            ? current
                            : current.stream()
                                    .sorted(rackLocalFirst(member.memberId(), racks))
                                    .limit(quota)
                                    .toList();
            kept.forEach(unassigned::remove);
            assignments.put(member.memberId(), new HashSet<>(kept));
        }
        distribute(unassigned, subscribers, assignments, minQuota, extraPartitions, racks);
        return assignments;
    }

    /// A member above its quota keeps its rack-local partitions first.
    private static Comparator<PartitionId> rackLocalFirst(String memberId, RackTopology racks) {
        return Comparator.comparing((PartitionId p) -> !racks.isRackLocal(memberId, p))
                .thenComparing(PARTITION_ORDER);
    }

    private static void distribute(
            Set<PartitionId> unassigned,
            List<Subscriber> subscribers,
            Map<String, Set<PartitionId>> assignments,
            int minQuota,
            int extraPartitions,
            RackTopology racks) {
        var distributor = new RoundRobinDistributor(racks);
        int remainingExtra = extraPartitions;
        for (var member : subscribers) {
            var assignment = assignments.get(member.memberId());
            if (assignment.size() <= minQuota) {
                distributor.addMember(
                        member.memberId(),
                        assignment,
                        remainingExtra > 0 ? minQuota + 1 : minQuota);
                remainingExtra--;
            }
        }
        var partitions = new ArrayList<>(unassigned);
        partitions.sort(Comparator.comparing(PartitionId::topicId).thenComparing(PARTITION_ORDER));
        distributor.distribute(partitions);
    }
}
