package io.moldau.broker.admin;

import io.moldau.broker.admin.auth.HttpPeer;
import io.moldau.broker.http.HttpExchange;
import java.net.InetAddress;

/// Restricts routes that name clients, users and groups to clients on the node's machine, if they
/// require no login.
final class LocalOnlyCheck {
    static final String REJECTION =
            "This route names clients, users and groups, so it is only available from the node's"
                    + " machine.\n";

    private LocalOnlyCheck() {}

    /// A proxy on the node's machine does not make its clients local.
    static boolean isLocalRequest(HttpExchange exchange) {
        return isLocal(exchange.client().getAddress(), exchange.local().getAddress())
                && !HttpPeer.of(exchange).isProxied();
    }

    /// @param localAddress the local address that the client connected to
    static boolean isLocal(InetAddress client, InetAddress localAddress) {
        return client.isLoopbackAddress() || client.equals(localAddress);
    }
}
