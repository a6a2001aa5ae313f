package io.moldau.broker.api;

import java.util.Optional;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/// Validates topic names, and identifies reserved and internal topics.
final class TopicNames {
    /// The client id with which Kafka's admin tools may write to internal topics.
    private static final String ADMIN_TOOLS = "__admin_client";

    private TopicNames() {}

    /// Returns Kafka's error message if the name is invalid, otherwise empty.
    static Optional<String> refusal(String name) {
        try {
            Topic.validate(name);
            return Optional.empty();
        } catch (InvalidTopicException illegal) {
            return Optional.of(illegal.getMessage());
        }
    }

    /// Returns the error code for a topic that does not exist.
    static Errors errorOfUnknown(String name) {
        return refusal(name).isPresent()
                ? Errors.INVALID_TOPIC_EXCEPTION
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    /// Returns true for the name of Kafka's metadata log. It denotes the metadata quorum's log, so
    /// no topic may use it.
    static boolean isReserved(String name) {
        return name.equals(Topic.CLUSTER_METADATA_TOPIC_NAME);
    }

    /// Returns true if the topic is internal and the client is not one of Kafka's admin tools.
    static boolean isClosedTo(String clientId, String topic) {
        return Topic.isInternal(topic) && !clientId.equals(ADMIN_TOOLS);
    }
}
