package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.world.Scenario;
import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.streams.TaskId;
import io.moldau.metadata.streams.Topology;
import io.moldau.metadata.streams.Topology.InternalTopic;
import io.moldau.metadata.streams.Topology.Subtopology;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;

/// The application of the simulated streams group: its topology, its instances and its changelogs.
///
/// Subtopology 0 reads the data topic, which is also its changelog, and commits its offsets.
/// Subtopology 1 reads a repartition topic and has a changelog topic. Changelogs are only counters.
@NullMarked
final class SimStreamsApplication {
    static final String NAME = "streams";
    static final long ACCEPTABLE_LAG = 10;
    static final String ZONE_TAG = "zone";
    private static final String SOURCE_SUBTOPOLOGY = "0";
    private static final String REPARTITION_TOPIC = "streams-repartition";
    static final String CHANGELOG_TOPIC = "streams-changelog";
    static final ConfigResource CONFIGS = new ConfigResource(ConfigResource.Type.GROUP, NAME);

    private final List<SimStreamsInstance> instances = new ArrayList<>();
    private final Topology topology;
    private final Map<TaskId, Long> endOffsets = new TreeMap<>();

    /// If true, changelogs do not grow, so members stop reporting their offsets.
    private final boolean isIdle;

    /// @param partitions the partition count of the data topic
    SimStreamsApplication(int partitions, SimRandom random) {
        int repartitions = 1 + random.below(3);
        topology = topology(repartitions);
        for (int i = 0; i < partitions; i++) {
            endOffsets.put(new TaskId(SOURCE_SUBTOPOLOGY, i), random.between(0, 300));
        }
        for (int i = 0; i < repartitions; i++) {
            endOffsets.put(new TaskId("1", i), random.between(0, 300));
        }
        for (int i = 0; i < 3; i++) {
            instances.add(
                    new SimStreamsInstance(
                            "process" + i, "zone" + i % 2, !random.chance(0.1), new TreeMap<>()));
        }
        isIdle = random.chance(0.3);
    }

    private static Topology topology(int repartitions) {
        return new Topology(
                0,
                List.of(
                        new Subtopology(
                                SOURCE_SUBTOPOLOGY,
                                List.of(Scenario.TOPIC),
                                List.of(),
                                List.of(REPARTITION_TOPIC),
                                List.of(internalTopic(Scenario.TOPIC, 0)),
                                List.of()),
                        new Subtopology(
                                "1",
                                List.of(),
                                List.of(internalTopic(REPARTITION_TOPIC, repartitions)),
                                List.of(),
                                List.of(internalTopic(CHANGELOG_TOPIC, 0)),
                                List.of())));
    }

    private static InternalTopic internalTopic(String name, int partitions) {
        return new InternalTopic(name, partitions, (short) 1, Map.of());
    }

    /// Returns whether a node with this image accepts the group's heartbeats.
    static boolean isServed(ClusterImage image) {
        return !image.configs(CONFIGS).isEmpty();
    }

    /// Returns the partitions of the data topic that active tasks read.
    static Set<PartitionId> partitionsOf(Set<TaskId> active, ClusterImage image) {
        var topicId = Objects.requireNonNull(image.topic(Scenario.TOPIC)).id();
        return active.stream()
                .filter(task -> task.subtopology().equals(SOURCE_SUBTOPOLOGY))
                .map(task -> new PartitionId(topicId, task.partition()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    Topology topology() {
        return topology;
    }

    SimStreamsInstance anyInstance(SimRandom random) {
        return instances.get(random.below(instances.size()));
    }

    Set<TaskId> tasks() {
        return endOffsets.keySet();
    }

    long endOffset(TaskId task) {
        return Objects.requireNonNull(endOffsets.get(task));
    }

    /// Appends to a task's changelog, unless the application is idle.
    void append(TaskId task, long records) {
        endOffsets.merge(task, isIdle ? 0 : records, Long::sum);
    }
}
