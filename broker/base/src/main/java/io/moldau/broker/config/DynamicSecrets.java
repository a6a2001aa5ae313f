package io.moldau.broker.config;

import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.setting.ConfigProviders;
import io.moldau.broker.setting.InvalidSettingException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves the config provider placeholders in this node's dynamic config.
///
/// Only passwords are resolved. DescribeConfigs returns every other value, so a client that may
/// alter configs could otherwise read any file or variable of the node.
final class DynamicSecrets {
    private static final Logger LOGGER = LoggerFactory.getLogger(DynamicSecrets.class);

    private record Resolved(Map<String, String> written, Map<String, String> values) {}

    private final ConfigProviders providers;

    /// A change is resolved when it is validated, on a thread that may block, and is then applied
    /// from here, so that the thread that applies metadata does not wait for a provider.
    private volatile Resolved validated = new Resolved(Map.of(), Map.of());

    private volatile @Nullable Resolved applied;

    DynamicSecrets(ConfigProviders providers) {
        this.providers = providers;
    }

    /// Resolves a change that a client requests. May block.
    ///
    /// @throws InvalidSettingException if a placeholder cannot be resolved, or is not in a password
    Map<String, String> validate(Map<String, String> written) {
        written.forEach((name, text) -> {
            if (!isPassword(name) && providers.resolves(text)) {
                throw new InvalidSettingException(
                        "%s cannot refer to a config provider in a dynamic change; only passwords can."
                                .formatted(name));
            }
        });
        var resolved = resolve(written);
        validated = resolved;
        return resolved.values();
    }

    /// Resolves this node's dynamic config from the metadata.
    ///
    /// @return the previous values if a placeholder in a later change cannot be resolved
    /// @throws InvalidSettingException if one cannot be resolved at startup
    Map<String, String> apply(Map<String, String> written) {
        var previous = applied;
        if (previous != null && previous.written().equals(written)) {
            return previous.values();
        }
        var next = validated;
        try {
            next = next.written().equals(written) ? next : resolve(written);
        } catch (InvalidSettingException unresolved) {
            if (previous == null) {
                throw unresolved;
            }
            LOGGER.atError()
                    .addKeyValue("reason", unresolved.getMessage())
                    .log("dynamic settings of this node not applied; keeping the previous ones");
            next = new Resolved(Map.copyOf(written), previous.values());
        }
        applied = next;
        return next.values();
    }

    private Resolved resolve(Map<String, String> written) {
        Map<String, String> passwords = new HashMap<>(written);
        passwords
                .entrySet()
                .removeIf(e -> !isPassword(e.getKey()) || !providers.resolves(e.getValue()));
        Map<String, String> values = new HashMap<>(written);
        if (!passwords.isEmpty()) {
            values.putAll(providers.resolve(passwords));
        }
        return new Resolved(Map.copyOf(written), Map.copyOf(values));
    }

    private static boolean isPassword(String name) {
        return SettingClassifier.definition(name).filter(Setting::sensitive).isPresent();
    }
}
