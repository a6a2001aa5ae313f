package io.moldau.broker.group.share;

import io.moldau.metadata.PartitionId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/// Assigns each topic's partitions to its subscribers; Kafka calls this assignor `simple`.
///
/// Every partition gets the same number of members, the smallest that gives each member at least
/// one partition. A member keeps its partitions as far as the balance allows.
final class ShareAssignor {
    private ShareAssignor() {}

    /// @param subscribers the IDs of each topic's subscribers
    /// @param partitionCounts the partition count of each topic in `subscribers`
    /// @param current the partitions of every member
    /// @return the new partitions of every member
    static Map<String, Set<PartitionId>> assign(
            SortedMap<Uuid, List<String>> subscribers,
            Map<Uuid, Integer> partitionCounts,
            Map<String, Set<PartitionId>> current) {
        var result = new HashMap<String, Set<PartitionId>>();
        var currentByTopic = new HashMap<String, Map<Uuid, List<PartitionId>>>();
        current.forEach((member, partitions) -> {
            result.put(member, new HashSet<>());
            currentByTopic.put(
                    member,
                    partitions.stream()
                            .sorted(Comparator.comparingInt(PartitionId::partition))
                            .collect(Collectors.groupingBy(PartitionId::topicId)));
        });
        subscribers.forEach((topicId, members) -> {
            var topic = new TopicAssignment(topicId, partitionCounts.get(topicId), members, result);
            topic.keep(member -> currentByTopic.get(member).getOrDefault(topicId, List.of()));
            topic.fill();
        });
        return result;
    }

    private static final class TopicAssignment {
        private final Uuid topicId;
        private final List<String> members;
        private final List<Set<PartitionId>> assigned;
        private final int membersPerPartition;
        private final int[] memberCounts;
        private final int[] partitionCounts;

        TopicAssignment(
                Uuid topicId,
                int partitions,
                List<String> members,
                Map<String, Set<PartitionId>> result) {
            this.topicId = topicId;
            this.members = members;
            this.assigned = members.stream().map(result::get).toList();
            this.membersPerPartition = Math.ceilDiv(members.size(), partitions);
            this.memberCounts = new int[partitions];
            this.partitionCounts = new int[members.size()];
        }

        /// Keeps each member's even part first, and then one more for as many as the remainder.
        void keep(Function<String, List<PartitionId>> current) {
            int total = membersPerPartition * memberCounts.length;
            int even = total / members.size();
            int remainder = total % members.size();
            for (int member = 0; member < members.size(); member++) {
                keepUpTo(even, member, current.apply(members.get(member)));
            }
            for (int member = 0; member < members.size() && remainder > 0; member++) {
                keepUpTo(even + 1, member, current.apply(members.get(member)));
                remainder -= partitionCounts[member] > even ? 1 : 0;
            }
        }

        private void keepUpTo(int limit, int member, List<PartitionId> partitions) {
            for (var partition : partitions) {
                if (partitionCounts[member] < limit
                        && partition.partition() < memberCounts.length
                        && memberCounts[partition.partition()] < membersPerPartition
                        && !assigned.get(member).contains(partition)) {
                    add(member, partition);
                }
            }
        }

        /// Gives each remaining place to the member with the fewest partitions of this topic, and
        /// among those to the one with the fewest of all topics.
        void fill() {
            var byLoad =
                    new TreeSet<>(
                            Comparator.<Integer>comparingInt(member -> partitionCounts[member])
                                    .thenComparingInt(member -> assigned.get(member).size())
                                    .thenComparingInt(member -> member));
            IntStream.range(0, members.size()).forEach(byLoad::add);
            for (int index = 0; index < memberCounts.length; index++) {
                var partition = new PartitionId(topicId, index);
                while (memberCounts[index] < membersPerPartition) {
                    var member =
                            byLoad.stream()
                                    .filter(candidate ->
                                            !assigned.get(candidate).contains(partition))
                                    .findFirst()
                                    .orElseThrow();
                    byLoad.remove(member);
                    add(member, partition);
                    byLoad.add(member);
                }
            }
        }

        private void add(int member, PartitionId partition) {
            assigned.get(member).add(partition);
            partitionCounts[member]++;
            memberCounts[partition.partition()]++;
        }
    }
}
