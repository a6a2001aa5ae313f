package io.moldau.broker.config.definition;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/// Validates the list settings of the group coordinator.
final class GroupSettingValidators {
    private static final Set<String> BUILT_IN_ASSIGNORS =
            Set.of(
                    "uniform",
                    "range",
                    "org.apache.kafka.coordinator.group.assignor.UniformAssignor",
                    "org.apache.kafka.coordinator.group.assignor.RangeAssignor");
    private static final Set<String> KNOWN_PROTOCOLS =
            Set.of("classic", "consumer", "share", "streams");

    /// As in Kafka, this validator has no description of its valid values.
    static final ConfigDef.Validator ASSIGNORS =
            ConfigDef.LambdaValidator.with(GroupSettingValidators::validateAssignors, () -> "");

    static final ConfigDef.Validator PROTOCOLS =
            ConfigDef.LambdaValidator.with(
                    GroupSettingValidators::validateProtocols,
                    () -> "[consumer, classic, share, streams]");

    private GroupSettingValidators() {}

    private static void validateAssignors(String name, Object value) {
        for (var assignor : (List<?>) value) {
            if (!BUILT_IN_ASSIGNORS.contains(assignor.toString())) {
                throw new ConfigException(
                        name,
                        assignor,
                        "custom assignors are not supported; use uniform or range, or keep the"
                                + " assignor in the consumers with group.protocol=classic");
            }
        }
    }

    private static void validateProtocols(String name, Object value) {
        var protocols = (List<?>) value;
        for (var protocol : protocols) {
            if (!KNOWN_PROTOCOLS.contains(protocol.toString())) {
                throw new ConfigException(
                        name, protocol, "the protocols are classic, consumer, share and streams");
            }
        }
        if (!protocols.contains("classic")) {
            throw new ConfigException(name, value, "the classic protocol cannot be disabled");
        }
    }
}
