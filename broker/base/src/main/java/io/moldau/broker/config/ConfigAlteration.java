package io.moldau.broker.config;

import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The result of validating a request to alter configs: the new overrides, or an error.
public sealed interface ConfigAlteration {

    /// One operation of an AlterConfigs or IncrementalAlterConfigs request.
    ///
    /// @param value ignored for a deletion; null is rejected for every other operation
    record Operation(AlterConfigOp.OpType op, String name, @Nullable String value) {}

    /// A valid change.
    ///
    /// @param overrides the complete dynamic config of the resource after the change
    record Accepted(Map<String, String> overrides) implements ConfigAlteration {}

    record Rejected(Errors error, String message) implements ConfigAlteration {}
}
