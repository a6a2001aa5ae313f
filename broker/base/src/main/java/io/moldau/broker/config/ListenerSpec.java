package io.moldau.broker.config;

import io.moldau.env.HostPort;
import java.util.Optional;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// One listener's name, security protocol, bind address and advertised address.
///
/// @param name in upper case, as in Kafka
/// @param host empty for all interfaces
/// @param port 0 selects an ephemeral port
/// @param advertised empty if `advertised.listeners` has no entry for this listener; it then
///   advertises its bound address or, if it binds all interfaces, the address that the client
///   connected to
public record ListenerSpec(
        String name,
        SecurityProtocol securityProtocol,
        String host,
        int port,
        Optional<HostPort> advertised) {
    public boolean usesTls() {
        return securityProtocol == SecurityProtocol.SSL
                || securityProtocol == SecurityProtocol.SASL_SSL;
    }
}
