package io.moldau.broker.config.definition;

/// A host and port as written in a setting.
///
/// @param host a name or an address without brackets; empty means all interfaces
/// @param port 0 selects an ephemeral port
public record HostPort(String host, int port) {
    /// Returns true if `host` means all interfaces.
    public static boolean isWildcard(String host) {
        return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
    }

    /// Formats the address as in a URI, with brackets around an IPv6 address.
    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
