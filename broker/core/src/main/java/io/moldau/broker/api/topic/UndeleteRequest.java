package io.moldau.broker.api.topic;

import static io.moldau.metadata.TopicTrash.EXPIRED_CONFIG;
import static io.moldau.metadata.TopicTrash.UNDELETE_CONFIG;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.setting.RetentionRule;
import io.moldau.env.UnitFormat;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.TrashedTopic;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A topic of a CreateTopics request that has the config `undelete`, resolved against the trash.
///
/// Kafka's protocol has no request to restore a topic. As a creation, it is authorized, validated,
/// limited and throttled like one, and any admin client can send it.
sealed interface UndeleteRequest {
    /// The longest time in the trash for which no choice is needed: the default interval of the
    /// retention checks, by which records outlive their retention anyway.
    long GRACE_MS = 300_000;

    /// @param topic with the configs that it gets
    record Found(TrashedTopic topic, boolean keepsExpired) implements UndeleteRequest {}

    /// The topic is restored only if its replicas rule out the loss of unread records.
    ///
    /// @param keptSinceMs see [TrashExpiryLookup]
    /// @param rejection the result if they do not
    record MayExpire(TrashedTopic topic, long keptSinceMs, Invalid rejection)
            implements UndeleteRequest {}

    record Invalid(Errors error, String message) implements UndeleteRequest {}

    static boolean isUndelete(CreatableTopic requested) {
        return requested.configs().find(UNDELETE_CONFIG) != null;
    }

    static UndeleteRequest resolve(
            CreatableTopic requested, ClusterImage image, BrokerConfig settings, long nowMs) {
        var expired = requested.configs().find(EXPIRED_CONFIG);
        if (requested.configs().size() > (expired == null ? 1 : 2)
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
            case 1 ->
                    expired == null
                            ? checkRetention(candidates.getFirst(), settings, nowMs)
                            : choose(candidates.getFirst(), expired.value(), settings);
            case 0 -> notFound(name, selector, image);
            default -> ambiguous(name, candidates);
        };
    }

    /// The size of a log does not change in the trash.
    private static UndeleteRequest checkRetention(
            TrashedTopic topic, BrokerConfig settings, long nowMs) {
        long retentionMs = retentionMsOf(topic, settings);
        long trashedMs = nowMs - topic.deletedAtMs();
        if (retentionMs < 0 || trashedMs <= Math.min(GRACE_MS, retentionMs / 10)) {
            return new Found(topic, false);
        }
        var rule = new RetentionRule(topic.name(), retentionMs, -1);
        var rejection =
                new Invalid(
                        Errors.INVALID_CONFIG,
                        "Retention would delete restored records. %s was deleted %s ago, so its retention.ms of %s %s right after the restore. Add --expired keep to restore without this limit, or --expired delete to accept the deletion."
                                .formatted(
                                        topic.name(),
                                        UnitFormat.duration(trashedMs),
                                        UnitFormat.duration(retentionMs),
                                        rule.hasExpiredAt(topic.deletedAtMs(), nowMs)
                                                ? "deletes all records"
                                                : "may delete the oldest records"));
        return new MayExpire(topic, rule.keptSinceMs(nowMs), rejection);
    }

    private static UndeleteRequest choose(
            TrashedTopic topic, @Nullable String choice, BrokerConfig settings) {
        if (!"keep".equals(choice) && !"delete".equals(choice)) {
            return new Invalid(
                    Errors.INVALID_CONFIG,
                    "The choice for expired records must be keep or delete.");
        }
        return choice.equals("keep") && retentionMsOf(topic, settings) >= 0
                ? new Found(topic.withoutTimeLimit(), true)
                : new Found(topic, false);
    }

    private static long retentionMsOf(TrashedTopic topic, BrokerConfig settings) {
        var config = settings.topic(topic.configs());
        return config.deletes() ? config.retentionMs() : -1;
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
