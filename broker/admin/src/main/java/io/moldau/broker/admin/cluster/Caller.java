package io.moldau.broker.admin.cluster;

import io.moldau.broker.api.Actor;
import io.moldau.broker.api.RequestContext;
import java.net.InetSocketAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// An authenticated user of the admin API.
///
/// @param listener the listener whose security settings authenticated the user
/// @param address the address of the client, which the hosts of ACLs apply to
/// @param clientId that of the user's requests, for quotas and logs
public record Caller(
        KafkaPrincipal principal,
        String listener,
        InetSocketAddress address,
        Actor.Channel channel,
        String clientId) {
    /// The client id of the users of the admin endpoint.
    public static final String CLIENT_ID = "moldau-admin-api";

    /// The client id of the users of the HTTP produce port.
    public static final String PRODUCE_CLIENT_ID = "moldau-http-produce";

    /// Creates a user of the admin endpoint.
    public Caller(KafkaPrincipal principal, String listener, InetSocketAddress address) {
        this(principal, listener, address, Actor.Channel.HTTP, CLIENT_ID);
    }

    /// Returns the user of a Kafka connection.
    public static Caller of(RequestContext request) {
        var connection = request.connection();
        return new Caller(
                request.principal(),
                connection.listener(),
                connection.clientAddress(),
                Actor.Channel.KAFKA,
                request.clientId());
    }

    /// Whether the caller's port observes throttle times, so that no request need be delayed.
    boolean throttlesItself() {
        return channel == Actor.Channel.HTTP && clientId.equals(PRODUCE_CLIENT_ID);
    }

    public Actor actor() {
        return new Actor(
                principal,
                address,
                listener,
                channel,
                channel == Actor.Channel.KAFKA ? clientId : "");
    }

    /// A principal builder may return a subclass, which never equals [KafkaPrincipal#ANONYMOUS].
    public boolean isAnonymous() {
        return principalName().equals(KafkaPrincipal.ANONYMOUS.toString());
    }

    /// Returns the name under which a client gets its share of the node's memory.
    public String clientName() {
        return principalName() + "@" + address.getAddress().getHostAddress();
    }

    /// Returns the principal as it is written in ACLs.
    public String principalName() {
        return principal.getPrincipalType() + ":" + principal.getName();
    }
}
