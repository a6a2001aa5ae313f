package io.moldau.broker.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.balancer.LogDirPlanner.Directory;
import io.moldau.quorum.balancer.plan.Thresholds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class LogDirPlannerTest {
    private static final Thresholds THRESHOLDS = new Thresholds(10, 0, 85);

    private static Map<TopicPartition, Long> replicas(int count, long size) {
        var replicas = new HashMap<TopicPartition, Long>();
        for (int i = 0; i < count; i++) {
            replicas.put(new TopicPartition("orders", i), size);
        }
        return replicas;
    }

    private static Directory directory(
            int index, String disk, long capacity, Map<TopicPartition, Long> replicas) {
        long bytes = replicas.values().stream().mapToLong(Long::longValue).sum();
        return new Directory(index, disk, capacity, capacity - bytes, bytes, replicas, false);
    }

    /// Applies moves until there is none, and returns the replica count of each directory.
    private static List<Integer> balance(
            long firstCapacity, long secondCapacity, boolean evensOut) {
        var held = List.of(replicas(30, 100), new HashMap<TopicPartition, Long>());
        var moved = new ArrayList<TopicPartition>();
        while (true) {
            var move =
                    LogDirPlanner.next(
                            List.of(
                                    directory(0, "a", firstCapacity, held.get(0)),
                                    directory(1, "b", secondCapacity, held.get(1))),
                            THRESHOLDS,
                            evensOut);
            if (move.isEmpty()) {
                return held.stream().map(Map::size).toList();
            }
            var partition = move.get().partition();
            assertThat(moved).doesNotContain(partition);
            moved.add(partition);
            held.get(move.get().targetIndex())
                    .put(partition, held.get(1 - move.get().targetIndex()).remove(partition));
        }
    }

    @Test
    void aNewDiskGetsAShareInProportionToItsCapacity() {
        assertThat(balance(10_000, 20_000, true)).containsExactly(11, 19);
    }

    @Test
    void onlyAFullDiskIsRelievedDuringAnOutage() {
        assertThat(balance(10_000, 10_000, false)).containsExactly(30, 0);
        assertThat(balance(3_200, 10_000, false)).containsExactly(27, 3);
    }

    @Test
    void nothingMovesWithinOneFileSystem() {
        var directories =
                List.of(
                        directory(0, "a", 10_000, replicas(30, 100)),
                        directory(1, "a", 10_000, Map.of()));

        assertThat(LogDirPlanner.next(directories, THRESHOLDS, true)).isEmpty();
    }

    @Test
    void aDiskThatIsCopyingFromOtherNodesReceivesNothing() {
        var directories =
                List.of(
                        directory(0, "a", 3_200, replicas(30, 100)),
                        directory(1, "b", 10_000, Map.of()),
                        new Directory(2, "b", 10_000, 10_000, 0, Map.of(), true));

        assertThat(LogDirPlanner.next(directories, THRESHOLDS, true)).isEmpty();
    }
}
