package io.moldau.broker.config;

import io.moldau.broker.config.definition.ClusterSettingParser;
import io.moldau.broker.config.definition.HttpProduceSettings;
import io.moldau.broker.config.definition.SchemaRegistrySettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.env.HostPort;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// An optional HTTP port for applications.
///
/// @param listen an empty host means all interfaces
/// @param security the listeners that authenticate its users, and provide its certificate
/// @param isInsecure whether other machines may use it without TLS, or without a login
@NullMarked
public record HttpEndpoint(
        Service service, HostPort listen, AdminSecurity security, boolean isInsecure) {
    /// What a port serves.
    @SuppressWarnings("ImmutableEnumChecker") // A setting does not change.
    public enum Service {
        REGISTRY(
                "schema registry",
                SchemaRegistrySettings.PORT,
                SchemaRegistrySettings.LISTEN,
                SchemaRegistrySettings.TLS,
                SchemaRegistrySettings.REMOTE_INSECURE),
        PRODUCE(
                "HTTP produce port",
                HttpProduceSettings.PORT,
                HttpProduceSettings.LISTEN,
                HttpProduceSettings.TLS,
                HttpProduceSettings.REMOTE_INSECURE);

        private final String label;
        private final int port;
        private final Setting listen;
        private final Setting tls;
        private final Setting remoteInsecure;

        Service(String label, int port, Setting listen, Setting tls, Setting remoteInsecure) {
            this.label = label;
            this.port = port;
            this.listen = listen;
            this.tls = tls;
            this.remoteInsecure = remoteInsecure;
        }

        /// Returns its name in messages.
        public String label() {
            return label;
        }

        public int defaultPort() {
            return port;
        }

        public String listenSetting() {
            return listen.name();
        }

        public String tlsSetting() {
            return tls.name();
        }

        /// Returns what the names of its settings start with, without the last period.
        public String prefix() {
            return listen.name().substring(0, listen.name().lastIndexOf('.'));
        }

        /// Returns empty if the node does not serve it.
        ///
        /// @throws InvalidSettingException if no listener is suitable
        public Optional<HttpEndpoint> endpointIn(BrokerConfig config) {
            return addressIn(config)
                    .map(address ->
                            new HttpEndpoint(
                                    this,
                                    address,
                                    AdminSecurity.of(config, tls),
                                    config.getBoolean(remoteInsecure)));
        }

        Optional<HostPort> addressIn(BrokerConfig config) {
            return config.find(listen)
                    .or(() ->
                            config.getBoolean(remoteInsecure)
                                    ? Optional.of(":" + port)
                                    : Optional.empty())
                    .filter(text -> !text.equals(ClusterSettingParser.NONE))
                    .flatMap(text -> ClusterSettingParser.parse(text, port));
        }
    }
}
