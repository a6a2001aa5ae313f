package io.moldau.broker.api.topic;

import static io.moldau.metadata.TopicTrash.UNDELETE_CONFIG;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.TrashedTopic;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.Errors;

/// A topic of a CreateTopics request that has the config `undelete`, resolved against the trash.
///
/// Kafka's protocol has no request to restore a topic. As a creation, it is authorized, validated,
/// limited and throttled like one, and any admin client can send it.
sealed interface UndeleteRequest {
    record Found(TrashedTopic topic) implements UndeleteRequest {}

    record Invalid(Errors error, String message) implements UndeleteRequest {}

    static boolean isUndelete(CreatableTopic requested) {
        return requested.configs().find(UNDELETE_CONFIG) != null;
    }

    static UndeleteRequest resolve(CreatableTopic requested, ClusterImage image) {
        if (requested.configs().size() > 1
                || requested.numPartitions() != -1
                || requested.replicationFactor() != -1
                || !requested.assignments().isEmpty()) {
            return new Invalid(
                    Errors.INVALID_REQUEST,
                    "A restored topic keeps its partitions, replicas and configs, so the request"
                            + " must not specify any.");
        }
        var name = requested.name();
        var selector = requested.configs().find(UNDELETE_CONFIG).value();
        var candidates =
                image.trash().named(name).stream()
                        .filter(topic ->
                                "true".equals(selector) || topic.id().toString().equals(selector))
                        .toList();
        return switch (candidates.size()) {
            case 1 -> new Found(candidates.getFirst());
            case 0 -> notFound(name, selector, image);
            default -> ambiguous(name, candidates);
        };
    }

    /// The error codes are not retriable, because the topic cannot appear by itself.
    private static Invalid notFound(String name, String selector, ClusterImage image) {
        if (!image.trash().named(name).isEmpty()) {
            return new Invalid(
                    Errors.INVALID_REQUEST,
                    "No topic '%s' in the trash has the id %s.".formatted(name, selector));
        }
        return image.topic(name) != null
                ? new Invalid(
                        Errors.TOPIC_ALREADY_EXISTS,
                        "Topic '%s' exists, and the trash has no other topic of that name."
                                .formatted(name))
                : new Invalid(
                        Errors.INVALID_REQUEST,
                        "Topic '%s' is not in the trash. A deleted topic is kept only for topic.trash.retention.ms, and until a disk is nearly full."
                                .formatted(name));
    }

    private static Invalid ambiguous(String name, List<TrashedTopic> candidates) {
        return new Invalid(
                Errors.INVALID_REQUEST,
                "The trash has %s topics named '%s'. Select one by its id: %s."
                        .formatted(
                                candidates.size(),
                                name,
                                candidates.stream()
                                        .map(topic ->
                                                "%s (deleted %s)"
                                                        .formatted(
                                                                topic.id(),
                                                                Instant.ofEpochSecond(
                                                                        topic.deletedAtMs()
                                                                                / 1000)))
                                        .collect(Collectors.joining(", "))));
    }
}
