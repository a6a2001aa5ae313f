package io.moldau.broker.group.streams;

import io.moldau.metadata.streams.Topology;
import io.moldau.metadata.streams.Topology.Subtopology;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import org.apache.kafka.common.internals.Topic;

/// Checks the properties of a topology that do not depend on the cluster's topics.
public final class TopologyValidator {
    /// The limit on [Topology#sizeBytes()]; it allows about two thousand state stores.
    static final long SIZE_BYTES_MAX = 2 << 20;

    private static final int SUBTOPOLOGIES_MAX = 2_000;
    private static final int SUBTOPOLOGY_ID_CHARS_MAX = 64;

    private TopologyValidator() {}

    /// Returns the message for `STREAMS_INVALID_TOPOLOGY`, or empty if the topology is valid.
    public static Optional<String> problem(Topology topology) {
        if (topology.epoch() < 0) {
            return Optional.of("The topology epoch must not be negative.");
        }
        if (topology.subtopologies().size() > SUBTOPOLOGIES_MAX) {
            return Optional.of(
                    "The topology has more than %s subtopologies. Split the application."
                            .formatted(SUBTOPOLOGIES_MAX));
        }
        if (topology.sizeBytes() > SIZE_BYTES_MAX) {
            return Optional.of(
                    "The topology has %s bytes, more than the limit of %s. Split the application."
                            .formatted(topology.sizeBytes(), SIZE_BYTES_MAX));
        }
        return topicNameProblem(topology.topics())
                .or(() ->
                        topology.subtopologies().stream()
                                .flatMap(subtopology -> subtopologyProblem(subtopology).stream())
                                .findFirst())
                .or(() -> duplicateProblem(topology))
                .or(() -> derivationProblem(topology));
    }

    /// Like [#problem], but checks only the names of a topology's topics.
    public static Optional<String> topicNameProblem(Collection<String> topics) {
        for (var name : topics) {
            if (Topic.isInternal(name)) {
                return Optional.of(
                        "A topology must not use Kafka's internal topic %s.".formatted(name));
            }
            if (!Topic.isValid(name)) {
                return Optional.of(
                        "The topology contains the invalid topic name '%s'.".formatted(name));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> subtopologyProblem(Subtopology subtopology) {
        if (subtopology.id().length() > SUBTOPOLOGY_ID_CHARS_MAX) {
            return Optional.of(
                    "A subtopology id has more than %s characters."
                            .formatted(SUBTOPOLOGY_ID_CHARS_MAX));
        }
        if (subtopology.inputTopics().isEmpty()) {
            return Optional.of("Subtopology %s has no source topic.".formatted(subtopology.id()));
        }
        for (var topic : subtopology.changelogs()) {
            if (topic.partitions() != 0) {
                return Optional.of(
                        "The changelog topic %s must not specify a partition count, because it has one partition per task."
                                .formatted(topic.name()));
            }
        }
        return subtopology.repartitionSources().stream()
                .filter(topic -> topic.partitions() < 0)
                .findFirst()
                .map(topic ->
                        "The repartition topic %s has a negative partition count."
                                .formatted(topic.name()));
    }

    /// A group has one committed offset per partition, so only one task can read a partition.
    private static Optional<String> duplicateProblem(Topology topology) {
        var ids = new HashSet<String>();
        var inputs = new HashSet<String>();
        for (var subtopology : topology.subtopologies()) {
            if (!ids.add(subtopology.id())) {
                return Optional.of(
                        "The topology contains subtopology %s twice.".formatted(subtopology.id()));
            }
            for (var topic : subtopology.inputTopics()) {
                if (!inputs.add(topic)) {
                    return Optional.of("The topology reads the topic %s twice.".formatted(topic));
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> derivationProblem(Topology topology) {
        var derived = TopologyResolver.repartitionCounts(topology, _ -> 1);
        return topology.subtopologies().stream()
                .flatMap(subtopology -> subtopology.repartitionSources().stream())
                .filter(topic -> !derived.containsKey(topic.name()))
                .findFirst()
                .map(topic ->
                        "The partition count of the repartition topic %s cannot be derived, because no records from a source topic are written to it."
                                .formatted(topic.name()));
    }
}
