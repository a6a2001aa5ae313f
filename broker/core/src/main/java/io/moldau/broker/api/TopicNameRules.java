package io.moldau.broker.api;

import java.util.Optional;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/// Validates topic names, and identifies reserved and internal topics.
public final class TopicNameRules {
    /// The client id with which Kafka's admin tools may write to internal topics.
    private static final String ADMIN_CLIENT_ID = "__admin_client";

    private TopicNameRules() {}

    /// Returns Kafka's error message if the name is invalid, otherwise empty.
    public static Optional<String> validate(String name) {
        try {
            Topic.validate(name);
            return Optional.empty();
        } catch (InvalidTopicException illegal) {
            return Optional.of(illegal.getMessage());
        }
    }

    /// Returns the error code for a topic that does not exist.
    public static Errors unknownTopicError(String name) {
        return validate(name).isPresent()
                ? Errors.INVALID_TOPIC_EXCEPTION
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    /// Returns true for the name of Kafka's metadata log. It denotes the metadata quorum's log, so
    /// no topic may use it.
    public static boolean isReserved(String name) {
        return name.equals(Topic.CLUSTER_METADATA_TOPIC_NAME);
    }

    /// Returns true if the topic is internal and the client is not one of Kafka's admin tools.
    public static boolean isWriteForbidden(String clientId, String topic) {
        return Topic.isInternal(topic) && !clientId.equals(ADMIN_CLIENT_ID);
    }
}
