package io.moldau.broker.audit;

import io.moldau.broker.config.ResourceSettings;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// The changed settings of one resource, without anything that may be a secret.
///
/// A change that may not have passed validation can have a secret in the wrong place, so it shows
/// no values, and only the names that Moldau defines.
final class RedactedConfigs {
    private static final String HIDDEN = "[hidden]";

    private final ConfigResource.Type type;
    private final boolean mayBeInvalid;
    private final Map<String, @Nullable Object> configs = new LinkedHashMap<>();

    RedactedConfigs(ConfigResource.Type type, AuditResult result) {
        this.type = type;
        this.mayBeInvalid = result == AuditResult.FAILED || result == AuditResult.UNKNOWN;
    }

    /// @param operation null if it is invalid
    void add(String name, @Nullable OpType operation, @Nullable String value) {
        var setting = ResourceSettings.definition(type, name);
        if (mayBeInvalid && setting.isEmpty()) {
            configs.put(HIDDEN, HIDDEN);
        } else if (operation == OpType.DELETE || value == null) {
            configs.put(name, null);
        } else {
            boolean isPublic =
                    type == ConfigResource.Type.BROKER_LOGGER
                            || setting.filter(known -> !known.sensitive()).isPresent();
            // A URL can contain credentials.
            var shown = isPublic && !mayBeInvalid && !value.contains("://") ? value : HIDDEN;
            configs.put(
                    name,
                    operation == null || operation == OpType.SET
                            ? shown
                            : Map.of(operation, shown));
        }
    }

    AuditEvent addTo(AuditEvent event) {
        return event.withEntries("configs", configs);
    }
}
