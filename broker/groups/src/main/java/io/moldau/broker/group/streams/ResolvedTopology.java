package io.moldau.broker.group.streams;

import io.moldau.metadata.streams.MemberTasks;
import io.moldau.metadata.streams.TaskId;
import io.moldau.metadata.streams.Topology;
import io.moldau.metadata.streams.Topology.InternalTopic;
import io.moldau.metadata.streams.Topology.Subtopology;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A topology together with the partition counts of its topics, which determine its tasks.
/// Immutable.
final class ResolvedTopology {
    private final Topology topology;
    private final SortedMap<String, Integer> partitionCounts;
    private final SortedMap<String, Integer> taskCounts;
    private final @Nullable GroupStatus problem;
    private final List<InternalTopic> missingTopics;
    private final Map<String, Subtopology> byId = new HashMap<>();
    private final Map<String, String> idByInputTopic = new HashMap<>();

    /// @param partitionCounts by topic; 0 for a topic that does not exist
    /// @param taskCounts by subtopology; empty if they cannot be derived
    /// @param problem the reason why no task can run, or null
    ResolvedTopology(
            Topology topology,
            SortedMap<String, Integer> partitionCounts,
            SortedMap<String, Integer> taskCounts,
            @Nullable GroupStatus problem,
            List<InternalTopic> missingTopics) {
        this.topology = topology;
        this.partitionCounts = partitionCounts;
        this.taskCounts = taskCounts;
        this.problem = problem;
        this.missingTopics = missingTopics;
        for (var subtopology : topology.subtopologies()) {
            byId.put(subtopology.id(), subtopology);
            subtopology.inputTopics().forEach(name -> idByInputTopic.put(name, subtopology.id()));
        }
    }

    Topology topology() {
        return topology;
    }

    @Nullable GroupStatus problem() {
        return problem;
    }

    boolean isReady() {
        return problem == null;
    }

    /// Returns the internal topics that must be created, with their partition counts.
    List<InternalTopic> missingTopics() {
        return missingTopics;
    }

    SortedMap<String, Integer> partitionCounts() {
        return partitionCounts;
    }

    /// Returns true if the topics still have the partition counts that this instance is based on.
    boolean isCurrent(ToIntFunction<String> currentCounts) {
        return partitionCounts.entrySet().stream()
                .allMatch(topic -> currentCounts.applyAsInt(topic.getKey()) == topic.getValue());
    }

    /// Returns the stateful or the stateless tasks, in order; none unless the topology is ready.
    List<TaskId> tasks(boolean stateful) {
        var tasks = new ArrayList<TaskId>();
        taskCounts.forEach((id, count) -> {
            if (isReady() && byId.get(id).isStateful() == stateful) {
                IntStream.range(0, count)
                        .forEach(partition -> tasks.add(new TaskId(id, partition)));
            }
        });
        return tasks;
    }

    /// Returns true if the task exists, or will once the internal topics are created.
    boolean contains(TaskId task) {
        return task.partition() >= 0
                && task.partition() < taskCounts.getOrDefault(task.subtopology(), 0);
    }

    boolean isStateful(TaskId task) {
        return byId.get(task.subtopology()).isStateful();
    }

    Set<String> inputTopics() {
        return Collections.unmodifiableSet(idByInputTopic.keySet());
    }

    /// Returns the task that reads a partition, or null if the topology does not read the topic.
    @Nullable TaskId taskOf(String topic, int partition) {
        var id = idByInputTopic.get(topic);
        return id == null ? null : new TaskId(id, partition);
    }

    /// Returns the existing partitions that the tasks read, by topic.
    ///
    /// @param tasks in task order
    SortedMap<String, List<Integer>> inputPartitions(Set<TaskId> tasks) {
        var byTopic = new TreeMap<String, List<Integer>>();
        MemberTasks.bySubtopology(tasks)
                .forEach((id, partitions) -> {
                    for (var topic : byId.get(id).inputTopics()) {
                        var existing =
                                partitions.stream()
                                        .takeWhile(
                                                partition -> partition < partitionCounts.get(topic))
                                        .toList();
                        if (!existing.isEmpty()) {
                            byTopic.put(topic, existing);
                        }
                    }
                });
        return byTopic;
    }

    /// Returns the topology with the partition counts of its internal topics, if it is ready.
    Topology described() {
        if (!isReady()) {
            return topology;
        }
        return new Topology(
                topology.epoch(),
                topology.subtopologies().stream()
                        .map(subtopology ->
                                new Subtopology(
                                        subtopology.id(),
                                        subtopology.sourceTopics(),
                                        withCounts(subtopology.repartitionSources()),
                                        subtopology.repartitionSinks(),
                                        withCounts(subtopology.changelogs()),
                                        subtopology.copartitionGroups()))
                        .toList());
    }

    private List<InternalTopic> withCounts(List<InternalTopic> topics) {
        return topics.stream()
                .map(topic -> topic.withPartitions(partitionCounts.get(topic.name())))
                .toList();
    }
}
