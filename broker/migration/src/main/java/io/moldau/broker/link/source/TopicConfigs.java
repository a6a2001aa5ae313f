package io.moldau.broker.link.source;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ConfigAlteration;
import io.moldau.broker.config.ConfigChangeValidator;
import io.moldau.broker.config.TieredTopicRules;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.config.ConfigResource;

/// The overrides that make a local topic behave like the source's.
///
/// @param unsupported the names of the source's overrides that this cluster does not accept
public record TopicConfigs(Map<String, String> overrides, SortedSet<String> unsupported) {
    public static final String MIN_ISR = "min.insync.replicas";
    public static final String TIMESTAMP_BEFORE = "message.timestamp.before.max.ms";
    private static final String TIMESTAMP_AFTER = "message.timestamp.after.max.ms";

    /// Before Kafka 3.6, this one setting limited timestamps in both directions.
    private static final String TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";

    public static final String UNLIMITED = Long.toString(Long.MAX_VALUE);

    /// The settings that decide which records a topic keeps or accepts, and how durably. They are
    /// copied even if the source inherits them from its brokers: a shorter retention here would
    /// delete records at the promotion.
    public static final Set<String> INHERITED =
            Set.of(
                    "cleanup.policy",
                    "retention.ms",
                    "retention.bytes",
                    "delete.retention.ms",
                    "min.compaction.lag.ms",
                    "max.compaction.lag.ms",
                    "max.message.bytes",
                    "message.timestamp.type",
                    TIMESTAMP_BEFORE,
                    TIMESTAMP_AFTER,
                    "compression.type",
                    MIN_ISR,
                    "unclean.leader.election.enable",
                    "write.caching",
                    "flush.messages",
                    "flush.ms");

    /// These name the source's brokers.
    private static final Set<String> IGNORED =
            Set.of(
                    "leader.replication.throttled.replicas",
                    "follower.replication.throttled.replicas");

    /// Returns true for a setting whose value is valid only in its own cluster.
    public static boolean namesBrokers(String name) {
        return IGNORED.contains(name);
    }

    /// Each cluster has its own object store, or none, so a plain link neither copies nor changes
    /// these.
    public static boolean isForTieredStorage(String name) {
        return name.startsWith("remote.") || name.startsWith("local.retention.");
    }

    /// Returns the reason why a tiered copy with the overrides `current` cannot get the source's.
    public static Optional<String> tieringConflict(
            Map<String, String> overrides, Map<String, String> current, BrokerConfig local) {
        var after = new TreeMap<>(current);
        after.keySet().removeIf(name -> !isForTieredStorage(name));
        after.putAll(overrides);
        return TieredTopicRules.conflict(local, after);
    }

    /// @param inherited the values that a topic with as many replicas has here, unless it overrides
    ///   them
    public static TopicConfigs of(
            Config source, BrokerConfig local, Map<String, String> inherited) {
        var validator = new ConfigChangeValidator(local);
        var overrides = new TreeMap<String, String>();
        var unsupported = new TreeSet<String>();
        valuesOf(source)
                .forEach((name, value) -> {
                    if (isOverride(source, name) || needsOverride(name, value, local, inherited)) {
                        switch (validator.replaceTopic(Map.of(name, value))) {
                            case ConfigAlteration.Accepted(var accepted) ->
                                    overrides.putAll(accepted);
                            case ConfigAlteration.Rejected _ -> unsupported.add(name);
                        }
                    }
                });
        return new TopicConfigs(overrides, unsupported);
    }

    public static ConfigResource resourceOf(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    /// Returns the effective values, under the names that this cluster uses.
    public static Map<String, String> valuesOf(Config source) {
        var values = new TreeMap<String, String>();
        for (var entry : source.entries()) {
            if (entry.value() != null
                    && !IGNORED.contains(entry.name())
                    && !isForTieredStorage(entry.name())) {
                values.put(entry.name(), entry.value());
            }
        }
        var difference = values.remove(TIMESTAMP_DIFFERENCE);
        for (var name : List.of(TIMESTAMP_BEFORE, TIMESTAMP_AFTER)) {
            if (difference != null && values.getOrDefault(name, UNLIMITED).equals(UNLIMITED)) {
                values.put(name, difference);
            }
        }
        return values;
    }

    public static boolean isOverride(Config source, String name) {
        var entry = source.get(name);
        return entry != null && entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG;
    }

    private static boolean needsOverride(
            String name, String value, BrokerConfig local, Map<String, String> inherited) {
        if (!INHERITED.contains(name)) {
            return false;
        }
        var here = local.topicValue(name, inherited);
        return !isSame(value, here) && !isMoreDurable(name, here, value);
    }

    /// Ignores the case, and the order and spacing of a list.
    public static boolean isSame(String value, String other) {
        return elementsOf(value).equals(elementsOf(other));
    }

    private static Set<String> elementsOf(String value) {
        return Arrays.stream(value.toLowerCase(Locale.ROOT).split(",", -1))
                .map(String::strip)
                .collect(Collectors.toSet());
    }

    /// Returns true if `value` protects acknowledged records better than `other`.
    public static boolean isMoreDurable(String name, String value, String other) {
        return switch (name) {
            case MIN_ISR -> numberOf(value) > numberOf(other);
            case "flush.messages", "flush.ms" -> numberOf(value) < numberOf(other);
            case "write.caching" -> isSame(value, "false") && !isSame(other, "false");
            case "unclean.leader.election.enable" ->
                    isSame(value, "false") && isSame(other, "true");
            default -> false;
        };
    }

    /// Returns true if `value` makes a topic accept every record that `other` does.
    public static boolean acceptsMore(String name, String value, String other) {
        return switch (name) {
            case "max.message.bytes", TIMESTAMP_BEFORE, TIMESTAMP_AFTER ->
                    numberOf(value) > numberOf(other);
            default -> false;
        };
    }

    private static long numberOf(String value) {
        return Long.parseLong(value.trim());
    }
}
