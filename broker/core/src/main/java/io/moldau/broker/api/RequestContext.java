package io.moldau.broker.api;

import io.moldau.broker.telemetry.TelemetrySender;
import io.moldau.broker.traffic.LocalTime;
import io.moldau.broker.txn.ProducerRequest;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// The header of a request and the connection on which it arrived.
///
/// @param clientId the client id in the header; empty if the client sent none
/// @param auditName the name under which the audit log records a denial
public record RequestContext(
        ApiKeys apiKey,
        short apiVersion,
        int correlationId,
        String clientId,
        ClientConnection connection,
        String auditName,
        LocalTime localTime) {
    public RequestContext(
            ApiKeys apiKey,
            short apiVersion,
            int correlationId,
            String clientId,
            ClientConnection connection,
            String auditName) {
        this(apiKey, apiVersion, correlationId, clientId, connection, auditName, new LocalTime());
    }

    public RequestContext(
            ApiKeys apiKey,
            short apiVersion,
            int correlationId,
            String clientId,
            ClientConnection connection) {
        this(apiKey, apiVersion, correlationId, clientId, connection, apiKey.name);
    }

    public RequestContext auditedAs(String name) {
        return new RequestContext(
                apiKey, apiVersion, correlationId, clientId, connection, name, localTime);
    }

    /// Returns the client's address in Kafka's notation, such as `/127.0.0.1`, which group tools
    /// display.
    public String clientHost() {
        InetAddress address = connection.clientAddress().getAddress();
        return "/" + address.getHostAddress();
    }

    /// Returns the client's identity for telemetry (KIP-714).
    public TelemetrySender telemetrySender(Uuid instance) {
        return new TelemetrySender(
                instance,
                clientId,
                connection.clientSoftwareName(),
                connection.clientSoftwareVersion(),
                connection.clientAddress());
    }

    /// Describes a transactional request of which a client has only one in flight.
    public ProducerRequest producerRequest() {
        return producerRequest(() -> List.of(apiKey));
    }

    /// See [ProducerRequest#parts()].
    public ProducerRequest producerRequest(Supplier<List<?>> parts) {
        // KafkaJS, which does not name its software, gives up or moves records to other partitions.
        boolean retries = connection.hasNamedSoftware();
        return new ProducerRequest(connection.number(), connection::close, retries, parts);
    }

    /// See [ClientConnection#principal()].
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
