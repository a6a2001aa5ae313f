package io.moldau.broker.net;

import io.moldau.broker.security.ListenerSecurity;
import java.util.function.Supplier;

/// Where one listener accepts connections.
///
/// @param name as in `listeners`, such as `PLAINTEXT`; what clients are told depends on it
/// @param host address or name to bind; empty for every address of the machine
/// @param port 0 lets the system choose
/// @param connectionsMax most connections of this listener at a time
/// @param networkThreads event loops for this listener alone; 0 to use the shared ones
/// @param security what is asked of clients first; looked at anew for each of them
public record ListenerConfig(
        String name,
        String host,
        int port,
        int connectionsMax,
        int networkThreads,
        Supplier<ListenerSecurity> security) {
    public ListenerConfig(
            String name,
            String host,
            int port,
            int connectionsMax,
            Supplier<ListenerSecurity> security) {
        this(name, host, port, connectionsMax, 0, security);
    }

    public ListenerConfig(String name, String host, int port, int connectionsMax) {
        this(name, host, port, connectionsMax, () -> ListenerSecurity.none(name));
    }

    public ListenerConfig(String name, String host, int port) {
        this(name, host, port, Integer.MAX_VALUE);
    }

    String hostAndPort() {
        String shown = host.isEmpty() ? "0.0.0.0" : host;
        return (shown.indexOf(':') < 0 ? shown : "[" + shown + "]") + ":" + port;
    }
}
