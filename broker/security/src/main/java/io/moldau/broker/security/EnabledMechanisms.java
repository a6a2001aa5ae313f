package io.moldau.broker.security;

import io.moldau.broker.setting.InvalidSettingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.NullMarked;

/// Reads and validates the SASL mechanisms of a listener. Reading them starts nothing.
@NullMarked
final class EnabledMechanisms {
    private EnabledMechanisms() {}

    /// Returns the listener's enabled mechanisms, in order.
    ///
    /// @throws InvalidSettingException if one of them is misconfigured
    static List<MechanismConfig> of(ListenerContext listener) {
        var enabled = new ArrayList<MechanismConfig>();
        var names = Objects.requireNonNull(listener.settings().get("sasl.enabled.mechanisms"));
        for (var name : (List<?>) names) {
            var mechanism = read(listener, (String) name);
            if (!name.equals(MechanismNames.GSSAPI) || KerberosMechanism.isConfigured(mechanism)) {
                enabled.add(mechanism);
            }
        }
        if (enabled.isEmpty()) {
            // Kafka's default is GSSAPI alone, which no client could use without a keytab.
            ScramMechanism.mechanismNames().stream()
                    .sorted()
                    .forEach(name -> enabled.add(read(listener, name)));
        }
        return enabled;
    }

    private static MechanismConfig read(ListenerContext listener, String name) {
        var mechanism = new MechanismConfig(listener, name, JaasEntries.read(listener, name));
        validate(mechanism);
        return mechanism;
    }

    private static void validate(MechanismConfig config) {
        var name = config.name();
        if (name.equals(MechanismNames.OAUTHBEARER)) {
            OAuthTokens.validate(config);
        } else if (name.equals(MechanismNames.PLAIN)
                && config.jaas().isEmpty()
                && config.handlerClass().isEmpty()) {
            throw new InvalidSettingException(
                    "Listener %s enables PLAIN but has no users: set %s."
                            .formatted(config.listener().name(), config.key(JaasEntries.SETTING)));
        } else if (!config.isBuiltIn() && config.jaas().isEmpty()) {
            throw new InvalidSettingException(
                    "sasl.enabled.mechanisms cannot contain %s: the built-in mechanisms are SCRAM-SHA-256, SCRAM-SHA-512, PLAIN, OAUTHBEARER and GSSAPI, and any other needs its login module in %s."
                            .formatted(name, config.key(JaasEntries.SETTING)));
        }
    }
}
