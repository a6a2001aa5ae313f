package io.moldau.peer;

/// The address of a node's inter-node port.
///
/// @param host a host name or IP address; an IPv6 address has no brackets
public record PeerAddress(String host, int port) {
    private static final int MAX_PORT = 65_535;

    public PeerAddress {
        if (host.isBlank()) {
            throw new IllegalArgumentException("the address has no host");
        }
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("%s is not a valid port".formatted(port));
        }
    }

    /// Parses `host`, `host:port` or `[IPv6]:port`.
    ///
    /// @throws IllegalArgumentException if the address is invalid; the message gives the reason
    public static PeerAddress parse(String text, int defaultPort) {
        var address = text.strip();
        if (address.startsWith("[")) {
            int end = address.indexOf(']');
            if (end < 0) {
                throw new IllegalArgumentException("'%s' has no closing ]".formatted(address));
            }
            var rest = address.substring(end + 1);
            int port = rest.isEmpty() ? defaultPort : port(address, rest);
            return new PeerAddress(address.substring(1, end), port);
        }
        int colon = address.indexOf(':');
        if (colon < 0 || colon != address.lastIndexOf(':')) {
            return new PeerAddress(address, defaultPort); // A name, or a bare IPv6 address.
        }
        return new PeerAddress(
                address.substring(0, colon), port(address, address.substring(colon)));
    }

    private static int port(String address, String colonAndPort) {
        if (!colonAndPort.matches(":\\d{1,5}")) {
            throw new IllegalArgumentException("'%s' has no valid port number".formatted(address));
        }
        return Integer.parseInt(colonAndPort.substring(1));
    }

    /// Returns the format that [#parse] accepts.
    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? "%s:%s" : "[%s]:%s").formatted(host, port);
    }
}
