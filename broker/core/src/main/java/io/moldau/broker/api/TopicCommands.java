package io.moldau.broker.api;

import io.moldau.metadata.MetadataCommand.CreateTopic;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Builds the command for a new topic, whether a client or the broker needs it.
@NullMarked
public final class TopicCommands {
    private TopicCommands() {}

    /// Adds an ID and the overrides that follow from the number of replicas.
    ///
    /// @param assignment empty for automatic placement
    public static CreateTopic create(
            String name,
            int partitions,
            short replicationFactor,
            List<List<Integer>> assignment,
            Map<String, String> configs) {
        return new CreateTopic(
                name,
                Uuid.randomUuid(),
                partitions,
                replicationFactor,
                assignment,
                configs,
                ThreadLocalRandom.current().nextLong(),
                !assignment.isEmpty());
    }
}
