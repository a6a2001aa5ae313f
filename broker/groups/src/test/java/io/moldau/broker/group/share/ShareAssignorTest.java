package io.moldau.broker.group.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.PartitionId;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ShareAssignorTest {
    private static final Uuid TOPIC = new Uuid(1, 1);

    private static Map<String, Set<PartitionId>> assign(
            int members, int partitions, Map<String, Set<PartitionId>> previous) {
        var ids = IntStream.range(0, members).mapToObj(i -> "m" + i).toList();
        var current =
                ids.stream()
                        .collect(
                                Collectors.toMap(
                                        id -> id, id -> previous.getOrDefault(id, Set.of())));
        return ShareAssignor.assign(
                new TreeMap<>(Map.of(TOPIC, ids)), Map.of(TOPIC, partitions), current);
    }

    @Test
    void everyMemberHasAPartitionAndEveryPartitionEquallyManyMembers() {
        var random = new Random(1);
        Map<String, Set<PartitionId>> assignment = Map.of();
        for (int i = 0; i < 500; i++) {
            int members = 1 + random.nextInt(12);
            int partitions = 1 + random.nextInt(12);

            assignment = assign(members, partitions, assignment);

            var memberCounts =
                    assignment.values().stream()
                            .flatMap(Set::stream)
                            .collect(
                                    Collectors.groupingBy(
                                            PartitionId::partition, Collectors.counting()));
            assertThat(memberCounts).hasSize(partitions);
            assertThat(memberCounts.values())
                    .containsOnly((long) Math.ceilDiv(members, partitions));
            int even = Math.ceilDiv(members, partitions) * partitions / members;
            assertThat(assignment.values())
                    .allMatch(assigned -> assigned.size() >= even && assigned.size() <= even + 1);
        }
    }

    @Test
    void newMemberTakesPartitionsWithoutMovingOthers() {
        var before = assign(3, 12, Map.of());

        var after = assign(4, 12, before);

        before.forEach(
                (member, partitions) -> assertThat(partitions).containsAll(after.get(member)));
    }
}
