package io.moldau.broker.api;

import io.moldau.broker.telemetry.Sender;
import java.net.InetAddress;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Who asks, over which connection and at which version.
///
/// @param clientId as the client calls itself; empty when it gave none
public record RequestContext(
        ApiKeys apiKey,
        short apiVersion,
        int correlationId,
        String clientId,
        Connection connection) {

    /// The client's address in Kafka's notation, such as `/127.0.0.1`: group tools show it.
    public String clientHost() {
        InetAddress address = connection.clientAddress().getAddress();
        return "/" + address.getHostAddress();
    }

    /// Who asks, as one that sends its own metrics.
    Sender sender(Uuid instance) {
        return new Sender(
                instance,
                clientId,
                connection.clientSoftwareName(),
                connection.clientSoftwareVersion(),
                connection.clientAddress());
    }

    /// Who asks, see [Connection#principal()].
    public KafkaPrincipal principal() {
        return connection.principal();
    }

    /// The principal as a plain `KafkaPrincipal`. A principal builder may return a subclass, which
    /// never equals a principal from a request or from the metadata.
    public KafkaPrincipal basePrincipal() {
        var principal = principal();
        return new KafkaPrincipal(
                principal.getPrincipalType(), principal.getName(), principal.tokenAuthenticated());
    }

    public String listener() {
        return connection.listener();
    }
}
