package io.moldau.broker.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Checks the overrides of a consumer group (KIP-848) against the broker's minimum and maximum
/// settings. The broker's own default is always allowed, even if it is outside these bounds.
final class GroupConfigLimits {
    private static final String CONSUMER_PREFIX = "consumer.";

    private final BrokerConfig broker;

    GroupConfigLimits(BrokerConfig broker) {
        this.broker = broker;
    }

    /// Returns a rejection for the first changed setting that is out of bounds.
    ///
    /// @param after the group's overrides after `operations`
    Optional<ConfigAlteration> rejection(
            List<ConfigAlteration.Operation> operations, Map<String, String> after) {
        return operations.stream()
                .map(ConfigAlteration.Operation::name)
                .filter(name -> name.startsWith(CONSUMER_PREFIX) && after.containsKey(name))
                .flatMap(
                        name -> rejection(name, Integer.parseInt(after.get(name).strip())).stream())
                .findFirst();
    }

    private Optional<ConfigAlteration> rejection(String name, int value) {
        if (value == broker.getInt("group." + name)) {
            return Optional.empty();
        }
        var minName = boundName("min", name);
        var maxName = boundName("max", name);
        if (value < broker.getInt(minName)) {
            return rejected("%s is less than %s".formatted(name, minName), broker.getInt(minName));
        }
        return value > broker.getInt(maxName)
                ? rejected("%s is greater than %s".formatted(name, maxName), broker.getInt(maxName))
                : Optional.empty();
    }

    private static String boundName(String bound, String name) {
        return "group.consumer.%s.%s".formatted(bound, name.substring(CONSUMER_PREFIX.length()));
    }

    private static Optional<ConfigAlteration> rejected(String reason, int limit) {
        return Optional.of(
                new ConfigAlteration.Rejected(
                        Errors.INVALID_CONFIG, "%s, which is %s.".formatted(reason, limit)));
    }
}
