package io.moldau.env;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Optional;

/// A host and port. The text form is `host:port`, with brackets around an IPv6 address; it is
/// stored in files and sent to other nodes.
///
/// The constructor accepts any values, so that decoding replicated metadata cannot fail.
///
/// @param host a name or an address without brackets; to a listener, empty means all interfaces
/// @param port to a listener, 0 selects an ephemeral port
public record HostPort(String host, int port) {
    private static final int PORT_MAX = 65_535;

    /// Parses `host:port` or `[IPv6]:port`. The port is required, so the brackets may be omitted.
    /// The host may be empty.
    ///
    /// @throws IllegalArgumentException if the address is invalid; the message gives the reason
    public static HostPort parse(String text) {
        var address = text.strip();
        int colon = address.lastIndexOf(':');
        int port = parsePort(address, colon < 0 ? "" : address.substring(colon));
        return new HostPort(withoutBrackets(address.substring(0, colon)), port);
    }

    /// Like [#parse(String)], but the port is optional. An IPv6 address without brackets has no
    /// port.
    public static HostPort parse(String text, int defaultPort) {
        var address = text.strip();
        int colon = address.indexOf(':');
        boolean hasPort =
                address.startsWith("[")
                        ? !address.endsWith("]")
                        : colon >= 0 && colon == address.lastIndexOf(':');
        return hasPort ? parse(address) : new HostPort(withoutBrackets(address), defaultPort);
    }

    private static String withoutBrackets(String host) {
        if (!host.startsWith("[")) {
            return host;
        }
        if (host.indexOf(']') != host.length() - 1) {
            throw new IllegalArgumentException("'%s' has no closing ]".formatted(host));
        }
        return host.substring(1, host.length() - 1);
    }

    private static int parsePort(String address, String colonAndPort) {
        if (!colonAndPort.matches(":\\d{1,5}")) {
            throw new IllegalArgumentException("'%s' has no valid port number".formatted(address));
        }
        return checkPort(Integer.parseInt(colonAndPort.substring(1)));
    }

    private static int checkPort(int port) {
        if (port < 0 || port > PORT_MAX) {
            throw new IllegalArgumentException("%s is not a valid port".formatted(port));
        }
        return port;
    }

    /// Returns true if `host` means all interfaces.
    public static boolean isWildcard(String host) {
        return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
    }

    /// Returns true if `host` is written as an IP address, and not as a name.
    public static boolean isIpAddress(String host) {
        return literal(host).isPresent();
    }

    /// Returns true if `host` means the machine that uses it, whatever the names on that machine.
    public static boolean isLoopback(String host) {
        return host.equalsIgnoreCase("localhost")
                || literal(host).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    /// Returns true if this machine has the address. It lacks all but the loopback addresses if its
    /// interfaces cannot be listed.
    public static boolean isLocal(InetAddress address) {
        try {
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException _) {
            return false;
        }
    }

    private static Optional<InetAddress> literal(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns this address, after checking that it has a host and that its port is in range.
    ///
    /// @throws IllegalArgumentException if not; the message gives the reason
    public HostPort requireConnectable() {
        if (host.isBlank()) {
            throw new IllegalArgumentException("the address has no host");
        }
        checkPort(port);
        return this;
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
