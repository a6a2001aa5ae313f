package io.moldau.broker.group.streams;

import io.moldau.broker.text.NameLists;
import io.moldau.metadata.streams.Topology;
import io.moldau.metadata.streams.Topology.InternalTopic;
import io.moldau.metadata.streams.Topology.Subtopology;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;

/// Derives the partition counts of a valid topology's internal topics and the number of its tasks.
///
/// The rules are those of Kafka Streams, so an application finds the internal topics that it
/// created with the classic protocol. A repartition topic has as many partitions as the largest
/// input of the subtopology that writes it, unless its count is fixed or it must be copartitioned.
/// A changelog topic has one partition per task.
final class TopologyResolver {
    /// Bounds the work of an assignment and the size of a save.
    static final int TASKS_MAX = 20_000;

    /// A task with a longer subtopology id, which Kafka Streams does not generate, counts several
    /// times.
    private static final int ID_CHARS_PER_TASK = 8;

    private final Topology topology;

    /// The partition count of each topic in the topology; 0 if the topic does not exist.
    private final SortedMap<String, Integer> existing = new TreeMap<>();

    /// The required partition count of each internal topic.
    private final Map<String, Integer> required = new HashMap<>();

    private final Set<String> fixed = new HashSet<>();
    private final SortedMap<String, Integer> taskCounts = new TreeMap<>();

    private TopologyResolver(Topology topology, ToIntFunction<String> partitionCounts) {
        this.topology = topology;
        topology.topics().forEach(name -> existing.put(name, partitionCounts.applyAsInt(name)));
    }

    /// @param partitionCounts returns 0 for a topic that does not exist
    static ResolvedTopology resolve(Topology topology, ToIntFunction<String> partitionCounts) {
        return new TopologyResolver(topology, partitionCounts).resolve();
    }

    private ResolvedTopology resolve() {
        var missingSources = new TreeSet<String>();
        topology.subtopologies()
                .forEach(subtopology -> missingSources.addAll(subtopology.sourceTopics()));
        missingSources.removeIf(name -> existing.get(name) > 0);
        if (!missingSources.isEmpty()) {
            return unusable(
                    Status.MISSING_SOURCE_TOPICS,
                    "Source topics are missing: %s."
                            .formatted(NameLists.abbreviate(missingSources)));
        }
        required.putAll(repartitionCounts(topology, this::countOf));
        var mismatch = copartitionAll().or(this::countTasks).or(this::existingTopicMismatch);
        if (mismatch.isPresent()) {
            return unusable(Status.INCORRECTLY_PARTITIONED_TOPICS, mismatch.get());
        }
        var missing = new TreeMap<String, InternalTopic>();
        internalTopics()
                .filter(topic -> existing.get(topic.name()) == 0)
                .forEach(topic ->
                        missing.put(
                                topic.name(), topic.withPartitions(required.get(topic.name()))));
        var problem =
                missing.isEmpty()
                        ? null
                        : new GroupStatus(
                                Status.MISSING_INTERNAL_TOPICS,
                                "Internal topics are missing: %s."
                                        .formatted(NameLists.abbreviate(missing.keySet())));
        return new ResolvedTopology(
                topology, existing, taskCounts, problem, List.copyOf(missing.values()));
    }

    private ResolvedTopology unusable(Status code, String detail) {
        return new ResolvedTopology(
                topology, existing, new TreeMap<>(), new GroupStatus(code, detail), List.of());
    }

    /// Returns the counts of the repartition topics before copartitioning. A topic that no source
    /// topic leads to is omitted, unless its count is fixed.
    static Map<String, Integer> repartitionCounts(
            Topology topology, ToIntFunction<String> sourceCounts) {
        var counts = new HashMap<String, Integer>();
        topology.subtopologies().stream()
                .flatMap(subtopology -> subtopology.repartitionSources().stream())
                .filter(topic -> topic.partitions() > 0)
                .forEach(topic -> counts.put(topic.name(), topic.partitions()));
        // Kafka Streams numbers subtopologies from upstream to downstream.
        var ready =
                new TreeSet<>(
                        Comparator.<Subtopology>comparingInt(
                                        subtopology -> subtopology.id().length())
                                .thenComparing(Subtopology::id));
        ready.addAll(topology.subtopologies());
        var readers = new HashMap<String, Subtopology>();
        ready.forEach(reader ->
                reader.repartitionSources().forEach(topic -> readers.put(topic.name(), reader)));
        var done = new HashSet<String>();
        while (!ready.isEmpty()) {
            var subtopology = ready.removeFirst();
            int count =
                    IntStream.concat(
                                    subtopology.sourceTopics().stream().mapToInt(sourceCounts),
                                    subtopology.repartitionSources().stream()
                                            .mapToInt(
                                                    topic -> counts.getOrDefault(topic.name(), 0)))
                            .max()
                            .orElse(0);
            if (count > 0 && done.add(subtopology.id())) {
                for (var name : subtopology.repartitionSinks()) {
                    if (counts.putIfAbsent(name, count) == null
                            && readers.containsKey(name)
                            && !done.contains(readers.get(name).id())) {
                        ready.add(readers.get(name));
                    }
                }
            }
        }
        return counts;
    }

    private int countOf(String topic) {
        return existing.get(topic) > 0 ? existing.get(topic) : required.get(topic);
    }

    private Optional<String> copartitionAll() {
        for (var subtopology : topology.subtopologies()) {
            subtopology.repartitionSources().stream()
                    .filter(topic -> topic.partitions() > 0)
                    .forEach(topic -> fixed.add(topic.name()));
            var sources = new HashSet<>(subtopology.sourceTopics());
            for (var group : subtopology.copartitionGroups()) {
                var mismatch = copartition(group, sources);
                if (mismatch.isPresent()) {
                    return mismatch;
                }
            }
        }
        return Optional.empty();
    }

    /// Gives the other topics of the group the count of its source topics and fixed topics, or else
    /// the largest count.
    private Optional<String> copartition(List<String> group, Set<String> sources) {
        var given = new TreeMap<String, Integer>();
        for (var name : group) {
            if (sources.contains(name) || fixed.contains(name)) {
                given.put(name, countOf(name));
            }
        }
        if (Set.copyOf(given.values()).size() > 1) {
            var counts =
                    given.entrySet().stream()
                            .map(entry -> entry.getKey() + " has " + entry.getValue())
                            .toList();
            return Optional.of(
                    "Joined topics must have the same number of partitions, but %s."
                            .formatted(NameLists.abbreviate(counts)));
        }
        int count =
                given.isEmpty()
                        ? group.stream().mapToInt(this::countOf).max().orElse(0)
                        : given.firstEntry().getValue();
        group.stream()
                .filter(name -> !given.containsKey(name))
                .forEach(name -> required.put(name, count));
        return Optional.empty();
    }

    private Optional<String> countTasks() {
        long total = 0;
        for (var subtopology : topology.subtopologies()) {
            int tasks =
                    subtopology.inputTopics().stream().mapToInt(this::countOf).max().orElseThrow();
            taskCounts.put(subtopology.id(), tasks);
            total +=
                    (long) tasks
                            * Math.max(
                                    1, Math.ceilDiv(subtopology.id().length(), ID_CHARS_PER_TASK));
        }
        for (var subtopology : topology.subtopologies()) {
            var sources = new HashSet<>(subtopology.sourceTopics());
            for (var changelog : subtopology.changelogs()) {
                // An optimized table uses its source topic as its changelog.
                boolean isSource = sources.contains(changelog.name());
                required.putIfAbsent(
                        changelog.name(),
                        isSource
                                ? existing.get(changelog.name())
                                : taskCounts.get(subtopology.id()));
            }
        }
        return total <= TASKS_MAX
                ? Optional.empty()
                : Optional.of(
                        "The topology has %s tasks, more than the limit of %s. Use topics with fewer partitions or split the application."
                                .formatted(total, TASKS_MAX));
    }

    private Optional<String> existingTopicMismatch() {
        return internalTopics()
                .map(InternalTopic::name)
                .filter(name ->
                        existing.get(name) > 0 && !existing.get(name).equals(required.get(name)))
                .findFirst()
                .map(name ->
                        "The internal topic %s has %s partitions, but the topology needs %s. Reset the application with kafka-streams-application-reset."
                                .formatted(name, existing.get(name), required.get(name)));
    }

    private Stream<InternalTopic> internalTopics() {
        return topology.subtopologies().stream()
                .flatMap(subtopology ->
                        Stream.concat(
                                subtopology.repartitionSources().stream(),
                                subtopology.changelogs().stream()));
    }
}
