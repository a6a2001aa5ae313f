package io.moldau.broker.admin.cluster;

import io.moldau.broker.api.Actor;
import java.net.InetSocketAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// An authenticated user of the admin API.
///
/// @param listener the listener whose security settings authenticated the user
/// @param address the address of the HTTP client, which the hosts of ACLs apply to
public record Caller(
        KafkaPrincipal principal,
        String listener,
        InetSocketAddress address,
        Actor.Channel channel) {
    /// The client id of the user's requests, for quotas and logs.
    public static final String CLIENT_ID = "moldau-admin-api";

    public Caller(KafkaPrincipal principal, String listener, InetSocketAddress address) {
        this(principal, listener, address, Actor.Channel.HTTP);
    }

    public Actor actor() {
        return new Actor(principal, address, listener, channel, "");
    }

    /// Returns the principal as it is written in ACLs.
    public String principalName() {
        return principal.getPrincipalType() + ":" + principal.getName();
    }
}
