package io.moldau.broker.security;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The SASL configuration of one listener: its mechanisms, principal builder and limits.
///
/// @param settings the security settings, with Kafka's names and value types
record ListenerSasl(
        List<ServerMechanism> mechanisms,
        ListenerPrincipalBuilder principals,
        Map<String, Object> settings) {
    List<String> names() {
        return mechanisms.stream().map(ServerMechanism::name).toList();
    }

    Optional<ServerMechanism> mechanism(String name) {
        return mechanisms.stream().filter(enabled -> enabled.name().equals(name)).findFirst();
    }

    int failedAuthenticationDelayMs() {
        return (Integer) settings.get("connection.failed.authentication.delay.ms");
    }

    int requestBytesMax() {
        return (Integer) settings.get("sasl.server.max.receive.size");
    }

    /// @return 0 if sessions do not expire
    long reauthMs(String mechanism) {
        var override =
                settings.get(ListenerContext.prefix(mechanism) + "connections.max.reauth.ms");
        return (Long) (override == null ? settings.get("connections.max.reauth.ms") : override);
    }
}
