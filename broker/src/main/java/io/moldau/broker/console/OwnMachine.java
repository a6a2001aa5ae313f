package io.moldau.broker.console;

import com.sun.net.httpserver.HttpExchange;
import java.net.InetAddress;

/// Restricts routes that name clients, users and groups to clients on the node's machine. The admin
/// endpoint has no authentication, and no encryption that would protect credentials.
final class OwnMachine {
    static final String REFUSAL =
            "This route names clients, users and groups, so it is only available from the node's machine.\n";

    private OwnMachine() {}

    static boolean asks(HttpExchange exchange) {
        return isHere(
                exchange.getRemoteAddress().getAddress(), exchange.getLocalAddress().getAddress());
    }

    /// @param dialled the local address that the client connected to
    static boolean isHere(InetAddress client, InetAddress dialled) {
        return client.isLoopbackAddress() || client.equals(dialled);
    }
}
