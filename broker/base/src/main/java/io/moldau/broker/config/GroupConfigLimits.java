package io.moldau.broker.config;

import io.moldau.broker.config.definition.SettingTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Checks the overrides of a group against the broker's minimum and maximum settings: those of
/// `TYPE.NAME` are `group.TYPE.min.NAME` and `group.TYPE.max.NAME`, where they are defined. The
/// broker's own default is always allowed, even if it is outside these bounds.
record GroupConfigLimits(BrokerConfig broker) {
    /// Returns a rejection for the first changed setting that is out of bounds.
    ///
    /// @param after the group's overrides after `operations`
    Optional<ConfigAlteration> rejection(
            List<ConfigAlteration.Operation> operations, Map<String, String> after) {
        return operations.stream()
                .map(ConfigAlteration.Operation::name)
                .filter(after::containsKey)
                .filter(name -> boundName("min", name).or(() -> boundName("max", name)).isPresent())
                .flatMap(name -> rejection(name, Integer.parseInt(after.get(name).trim())).stream())
                .findFirst();
    }

    private Optional<ConfigAlteration> rejection(String name, int value) {
        if (value == broker.getInt(SettingTable.require("group." + name))) {
            return Optional.empty();
        }
        return boundName("min", name)
                .filter(min -> value < broker.getInt(SettingTable.require(min)))
                .map(min -> rejected(name, "less", min))
                .or(() ->
                        boundName("max", name)
                                .filter(max -> value > broker.getInt(SettingTable.require(max)))
                                .map(max -> rejected(name, "greater", max)));
    }

    /// The bounds of a setting such as `streams.num.standby.replicas` omit the word `num`.
    static Optional<String> boundName(String bound, String name) {
        var boundName = "group." + name.replaceFirst("\\.(num\\.)?", "." + bound + ".");
        return SettingTable.broker(boundName).map(_ -> boundName);
    }

    private ConfigAlteration rejected(String name, String comparison, String boundName) {
        return new ConfigAlteration.Rejected(
                Errors.INVALID_CONFIG,
                "%s is %s than %s, which is %s."
                        .formatted(
                                name,
                                comparison,
                                boundName,
                                broker.getInt(SettingTable.require(boundName))));
    }
}
