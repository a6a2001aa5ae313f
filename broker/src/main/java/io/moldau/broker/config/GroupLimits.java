package io.moldau.broker.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Checks the overrides of a consumer group (KIP-848) against the broker's minimum and maximum
/// settings. The broker's own default is always allowed, even if it is outside these bounds.
final class GroupLimits {
    private static final String OF_CONSUMERS = "consumer.";

    private final BrokerConfig broker;

    GroupLimits(BrokerConfig broker) {
        this.broker = broker;
    }

    /// Returns a rejection for the first changed setting that is out of bounds.
    ///
    /// @param after the group's overrides after `steps`
    Optional<ConfigChange> refusal(List<ConfigChange.Step> steps, Map<String, String> after) {
        return steps.stream()
                .map(ConfigChange.Step::name)
                .filter(name -> name.startsWith(OF_CONSUMERS) && after.containsKey(name))
                .flatMap(name -> refusal(name, Integer.parseInt(after.get(name).strip())).stream())
                .findFirst();
    }

    private Optional<ConfigChange> refusal(String name, int value) {
        if (value == broker.getInt("group." + name)) {
            return Optional.empty();
        }
        var least = limit("min", name);
        var most = limit("max", name);
        if (value < broker.getInt(least)) {
            return refused("%s is less than %s".formatted(name, least), broker.getInt(least));
        }
        return value > broker.getInt(most)
                ? refused("%s is greater than %s".formatted(name, most), broker.getInt(most))
                : Optional.empty();
    }

    private static String limit(String which, String name) {
        return "group.consumer.%s.%s".formatted(which, name.substring(OF_CONSUMERS.length()));
    }

    private static Optional<ConfigChange> refused(String why, int limit) {
        return Optional.of(
                new ConfigChange.Refused(
                        Errors.INVALID_CONFIG, "%s, which is %s.".formatted(why, limit)));
    }
}
