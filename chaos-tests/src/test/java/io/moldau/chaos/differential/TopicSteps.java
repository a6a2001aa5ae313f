package io.moldau.chaos.differential;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Generates requests about topics and their partitions.
final class TopicSteps {
    private static final int TIMEOUT_MS = 10_000;

    private final Draw draw;

    TopicSteps(Draw draw) {
        this.draw = draw;
    }

    /// Creates the topics with which every sequence starts.
    Step createUsual() {
        return draw.exactStep(
                "admin",
                ApiKeys.CREATE_TOPICS,
                (memory, _) -> {
                    var topics = new CreateTopicsRequestData.CreatableTopicCollection();
                    Draw.TOPICS.forEach((name, partitions) ->
                            topics.add(topic(memory.onWire(name), partitions, Map.of())));
                    return new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(TIMEOUT_MS);
                });
    }

    /// On several nodes the replicas are assigned explicitly, so that they are the same on both
    /// clusters.
    private CreateTopicsRequestData.CreatableTopic topic(
            String name, int partitions, Map<String, String> configs) {
        boolean isPlaced = draw.nodeCount() > 1 && partitions > 0;
        var data =
                new CreateTopicsRequestData.CreatableTopic()
                        .setName(name)
                        .setNumPartitions(isPlaced ? -1 : partitions)
                        .setReplicationFactor((short) -1);
        for (int i = 0; isPlaced && i < partitions; i++) {
            data.assignments()
                    .add(
                            new CreateTopicsRequestData.CreatableReplicaAssignment()
                                    .setPartitionIndex(i)
                                    .setBrokerIds(draw.replicas(i)));
        }
        configs.forEach((key, value) ->
                data.configs()
                        .add(
                                new CreateTopicsRequestData.CreatableTopicConfig()
                                        .setName(key)
                                        .setValue(value)));
        return data;
    }

    Step create() {
        var name = draw.any("c", "c", "d", "a", "", "..", "a b", "c.d", "c_d", "x".repeat(250));
        int partitions = draw.any(1, 2, draw.nodeCount() > 1 ? 1 : -1, 0, -2);
        var configs =
                draw.any(List.of(Map.<String, String>of(), Map.of("retention.ms", "1000000")));
        boolean validateOnly = draw.chance(0.2);
        return draw.step(
                "admin",
                ApiKeys.CREATE_TOPICS,
                (memory, _) -> {
                    var topics = new CreateTopicsRequestData.CreatableTopicCollection();
                    topics.add(
                            topic(
                                    name.matches("\\w([._]\\w)?") ? memory.onWire(name) : name,
                                    partitions,
                                    configs));
                    return new CreateTopicsRequestData()
                            .setTopics(topics)
                            .setTimeoutMs(TIMEOUT_MS)
                            .setValidateOnly(validateOnly);
                });
    }

    /// Creates the topic that transactions and consumer groups use while it is deleted and created
    /// again.
    Step createDeletable() {
        return draw.exactStep(
                "admin",
                ApiKeys.CREATE_TOPICS,
                (memory, _) -> {
                    var topics = new CreateTopicsRequestData.CreatableTopicCollection();
                    topics.add(topic(memory.onWire("c"), 1, Map.of()));
                    return new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(TIMEOUT_MS);
                });
    }

    Step delete() {
        return delete(draw.any("c", "c", "d", "none"));
    }

    Step delete(String name) {
        return draw.step(
                "admin",
                ApiKeys.DELETE_TOPICS,
                (memory, version) -> {
                    var request = new DeleteTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
                    return version >= 6
                            ? request.setTopics(
                                    List.of(
                                            new DeleteTopicsRequestData.DeleteTopicState()
                                                    .setName(memory.onWire(name))))
                            : request.setTopicNames(List.of(memory.onWire(name)));
                });
    }

    Step createPartitions() {
        var name = draw.any("c", "c", "d", "none", "a");
        int count = draw.any(0, 1, 2, 3, -1);
        var assignments =
                draw.nodeCount() == 1
                        ? null
                        : List.of(
                                new CreatePartitionsRequestData.CreatePartitionsAssignment()
                                        .setBrokerIds(draw.replicas(count + 1)));
        return draw.step(
                "admin",
                ApiKeys.CREATE_PARTITIONS,
                (memory, _) -> {
                    var topics = new CreatePartitionsRequestData.CreatePartitionsTopicCollection();
                    topics.add(
                            new CreatePartitionsRequestData.CreatePartitionsTopic()
                                    .setName(memory.onWire(name))
                                    .setCount(count)
                                    .setAssignments(assignments));
                    return new CreatePartitionsRequestData()
                            .setTimeoutMs(TIMEOUT_MS)
                            .setTopics(topics);
                });
    }

    Step metadata() {
        // Up to v3, a Metadata request always creates missing topics, so it names only existing
        // ones.
        var names = draw.any(List.of("a"), List.of("a", "b"));
        var others = draw.any(names, List.of("c", "none"), List.of("b", "d"));
        boolean all = draw.chance(0.1);
        var step =
                draw.step(
                        "admin",
                        ApiKeys.METADATA,
                        (memory, version) ->
                                new MetadataRequestData()
                                        .setTopics(
                                                all
                                                        ? version == 0 ? List.of() : null
                                                        : (version < 4 ? names : others)
                                                                .stream()
                                                                        .map(name ->
                                                                                new MetadataRequestData
                                                                                                .MetadataRequestTopic()
                                                                                        .setName(
                                                                                                memory
                                                                                                        .onWire(
                                                                                                                name)))
                                                                        .toList())
                                        .setAllowAutoTopicCreation(version < 4));
        return step.version() < 4 ? step.withMutation(0) : step;
    }
}
