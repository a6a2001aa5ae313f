package io.moldau.broker.api.config;

import io.moldau.broker.api.ItemResult;
import io.moldau.broker.api.MetadataAccess;
import io.moldau.broker.api.TopicNameRules;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/// Checks whether a config resource can be described or altered through this node.
record ConfigResourceValidator(MetadataAccess metadata, int nodeId) {
    /// Returns an error if the resource cannot be altered through this node. The dynamic config of
    /// any registered broker can be altered through any node.
    Optional<ItemResult> validateAlter(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.BROKER && isRegistered(resource.name())
                ? Optional.empty()
                : validateDescribe(resource);
    }

    private boolean isRegistered(String name) {
        return metadata.image().nodes().keySet().stream()
                .anyMatch(id -> Integer.toString(id).equals(name));
    }

    /// Returns an error if the resource cannot be described by this node.
    Optional<ItemResult> validateDescribe(ConfigResource resource) {
        var name = resource.name();
        return switch (resource.type()) {
            case TOPIC -> validateTopic(name);
            case BROKER -> name.isEmpty() ? Optional.empty() : validateNode(name);
            case BROKER_LOGGER -> validateNode(name);
            case GROUP -> validateNotEmpty(name, "group");
            case CLIENT_METRICS -> validateNotEmpty(name, "client metrics subscription");
            case UNKNOWN -> invalidRequest("Unknown config resource type.");
        };
    }

    private Optional<ItemResult> validateTopic(String name) {
        var nameError = TopicNameRules.validate(name);
        if (nameError.isPresent()) {
            return Optional.of(new ItemResult(Errors.INVALID_TOPIC_EXCEPTION, nameError.get()));
        }
        return metadata.image().topic(name) != null
                ? Optional.empty()
                : Optional.of(
                        new ItemResult(
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                "The topic '%s' does not exist.".formatted(name)));
    }

    private Optional<ItemResult> validateNode(String name) {
        return name.equals(Integer.toString(nodeId))
                ? Optional.empty()
                : invalidRequest(
                        "This is node %s, but the request is for node '%s'."
                                .formatted(nodeId, name));
    }

    private static Optional<ItemResult> validateNotEmpty(String name, String resourceType) {
        return name.isEmpty()
                ? invalidRequest("The %s name must not be empty.".formatted(resourceType))
                : Optional.empty();
    }

    private static Optional<ItemResult> invalidRequest(String message) {
        return Optional.of(new ItemResult(Errors.INVALID_REQUEST, message));
    }
}
