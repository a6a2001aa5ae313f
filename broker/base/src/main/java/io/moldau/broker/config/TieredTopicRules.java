package io.moldau.broker.config;

import io.moldau.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;

/// Validates the settings of tiered storage. The rules for one topic's values are Kafka's (KIP-405
/// and KIP-950). The quorum decides whether tiered storage may be disabled.
public record TieredTopicRules(BrokerConfig broker, ClusterImage image) {
    private static final String ENABLE = TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG;
    private static final long AS_TOTAL = -2;
    private static final List<String> UNITS = List.of("ms", "bytes");

    /// Returns the reason why a resource cannot have the overrides `after`.
    public Optional<String> rejection(ConfigResource resource, Map<String, String> after) {
        return switch (resource.type()) {
            case TOPIC -> ofTopic(resource.name(), after);
            case BROKER -> ofDefaults(broker.proposed(resource, after, image));
            case GROUP, CLIENT_METRICS, BROKER_LOGGER, UNKNOWN -> Optional.empty();
        };
    }

    /// Returns the reason why a new or existing topic cannot have these overrides.
    public Optional<String> ofTopic(String topic, Map<String, String> overrides) {
        if (!isTiered(overrides)) {
            return Optional.empty();
        }
        if (Topic.isInternal(topic)) {
            return Optional.of("The internal topic %s cannot use tiered storage.".formatted(topic));
        }
        return (isTiered(overridesOf(topic)) ? Optional.<String>empty() : missingStore())
                .or(() -> conflict(broker, overrides));
    }

    /// Returns the reason why a topic's overrides contradict each other, if it is tiered.
    public static Optional<String> conflict(BrokerConfig broker, Map<String, String> overrides) {
        return isTiered(overrides)
                ? compaction(broker, overrides).or(() -> limits(broker, overrides))
                : Optional.empty();
    }

    private Optional<String> missingStore() {
        var missing = new TreeSet<>(CommonSettings.brokersWithoutStore(image));
        missing.remove(broker.nodeId());
        if (broker.role() != NodeRole.CONTROLLER
                && !CommonSettings.hasStore(broker.staticConfig())) {
            missing.add(broker.nodeId());
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "remote.storage.enable=true requires an object store, but remote.storage.url is not set on %s %s. Set it on every broker and restart them."
                                .formatted(
                                        missing.size() == 1 ? "node" : "nodes",
                                        missing.stream()
                                                .map(String::valueOf)
                                                .collect(Collectors.joining(", "))));
    }

    /// Rejects only what the change breaks, so that an earlier conflict blocks no other change.
    private Optional<String> ofDefaults(BrokerConfig proposed) {
        for (var tiered : image.tieredLogs().topics().keySet()) {
            var topic = image.topic(tiered);
            var overrides = topic == null ? null : overridesOf(topic.name());
            if (overrides != null
                    && compaction(proposed, overrides).isPresent()
                    && compaction(broker, overrides).isEmpty()) {
                return Optional.of(
                        "log.cleanup.policy cannot include compact while topics with remote.storage.enable=true inherit it. Set cleanup.policy=delete on those topics first.");
            }
        }
        return limits(proposed, Map.of())
                .filter(_ -> limits(broker, Map.of()).isEmpty())
                .map(reason -> "The defaults for topics would conflict: " + reason);
    }

    private static Optional<String> compaction(BrokerConfig config, Map<String, String> overrides) {
        var policy = config.topicValue(TopicConfig.CLEANUP_POLICY_CONFIG, overrides);
        return policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                ? Optional.of(
                        "A compacted topic cannot use tiered storage: remote.storage.enable=true requires cleanup.policy=delete or an empty policy, but it is %s%s."
                                .formatted(
                                        policy,
                                        overrides.containsKey(TopicConfig.CLEANUP_POLICY_CONFIG)
                                                ? ""
                                                : " (from log.cleanup.policy)"))
                : Optional.empty();
    }

    private static Optional<String> limits(BrokerConfig config, Map<String, String> overrides) {
        return UNITS.stream().flatMap(unit -> limit(config, overrides, unit).stream()).findFirst();
    }

    private static Optional<String> limit(
            BrokerConfig config, Map<String, String> overrides, String unit) {
        long total = Long.parseLong(config.topicValue("retention." + unit, overrides));
        long configured = Long.parseLong(config.topicValue("local.retention." + unit, overrides));
        long lag = Long.parseLong(config.topicValue("remote.copy.lag." + unit, overrides));
        long local = configured == AS_TOTAL ? total : configured;
        if (total >= 0 && (local < 0 || local > total)) {
            return Optional.of(
                    "local.retention.%s=%s must not exceed retention.%s=%s, which includes the local records."
                            .formatted(unit, local < 0 ? "-1 (unlimited)" : local, unit, total));
        }
        if (local >= 0 && lag > local) {
            return Optional.of(
                    "remote.copy.lag.%s=%s must not exceed the local retention (local.retention.%s), which is %s."
                            .formatted(unit, lag, unit, local));
        }
        if (local != total
                && Boolean.parseBoolean(
                        config.topicValue(TopicConfig.REMOTE_LOG_COPY_DISABLE_CONFIG, overrides))) {
            return Optional.of(
                    "With remote.log.copy.disable=true, new records stay on the local disks for the whole retention. Also set local.retention.%s to -2, or to the value of retention.%s."
                            .formatted(unit, unit));
        }
        return Optional.empty();
    }

    private Map<String, String> overridesOf(String topic) {
        return image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }

    private static boolean isTiered(Map<String, String> overrides) {
        return Boolean.parseBoolean(overrides.getOrDefault(ENABLE, "").trim());
    }
}
