package io.moldau.broker.config;

import io.moldau.broker.config.definition.ClusterSettingParser;
import io.moldau.broker.config.definition.SchemaRegistrySettings;
import io.moldau.env.HostPort;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// The port of the built-in schema registry.
///
/// @param listen an empty host means all interfaces
/// @param security the listeners that authenticate its users, and provide its certificate
/// @param isInsecure whether other machines may use it without TLS, or without a login
@NullMarked
public record RegistryEndpoint(HostPort listen, AdminSecurity security, boolean isInsecure) {
    /// Returns empty if the node does not serve the registry.
    ///
    /// @throws InvalidSettingException if no listener is suitable
    public static Optional<RegistryEndpoint> of(BrokerConfig config) {
        return addressIn(config)
                .map(listen ->
                        new RegistryEndpoint(
                                listen,
                                AdminSecurity.of(config, SchemaRegistrySettings.TLS),
                                config.getBoolean(SchemaRegistrySettings.REMOTE_INSECURE)));
    }

    static Optional<HostPort> addressIn(BrokerConfig config) {
        return config.find(SchemaRegistrySettings.LISTEN)
                .or(() ->
                        config.getBoolean(SchemaRegistrySettings.REMOTE_INSECURE)
                                ? Optional.of(":" + SchemaRegistrySettings.PORT)
                                : Optional.empty())
                .filter(text -> !text.equals(ClusterSettingParser.NONE))
                .flatMap(text -> ClusterSettingParser.parse(text, SchemaRegistrySettings.PORT));
    }
}
