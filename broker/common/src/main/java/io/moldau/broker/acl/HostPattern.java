package io.moldau.broker.acl;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The host of an ACL, other than `*`: an IP address or a CIDR range (KIP-1276).
///
/// Addresses are compared by value, so every spelling of an address matches, and an IPv4-mapped
/// IPv6 address is the IPv4 address. An IPv6 range never contains an IPv4 client, as in Kafka.
/// Parsing never resolves a name.
public final class HostPattern {
    public static final String ANY = "*";

    private static final Pattern SYNTAX =
            Pattern.compile(
                    "(?:(?<v4>\\d{1,3}(?:\\.\\d{1,3}){3})"
                            + "|(?<open>\\[)?(?<v6>[\\p{XDigit}.]*:[\\p{XDigit}:.]*)"
                            + "(?:%(?<zone>\\d{1,10}))?(?<close>])?)"
                            + "(?:/(?<bits>\\d{1,3}))?");

    /// Length of the prefix `::ffff:0:0/96`.
    private static final int MAPPED_PREFIX_BITS = 96;

    private final InetAddress network;
    private final int prefixBits;

    /// The interface index of a link-local address; null matches every interface.
    private final @Nullable String zone;

    private HostPattern(InetAddress network, int prefixBits, @Nullable String zone) {
        this.network = network;
        this.prefixBits = prefixBits;
        this.zone = zone;
    }

    /// Whether an ACL with the host `pattern` applies to a client.
    ///
    /// @param client the client's IP address
    public static boolean matches(String pattern, String client) {
        if (pattern.equals(ANY) || pattern.equals(client)) {
            return true;
        }
        var range = parse(pattern);
        var address = parse(client.replaceFirst("%\\D.*", ""));
        return range != null && address != null && range.contains(address);
    }

    /// Whether any client can match `pattern`.
    public static boolean isValid(String pattern) {
        return pattern.equals(ANY) || parse(pattern) != null;
    }

    private static @Nullable HostPattern parse(String text) {
        var parts = SYNTAX.matcher(text);
        if (!parts.matches() || (parts.group("open") == null) != (parts.group("close") == null)) {
            return null;
        }
        boolean isV6Syntax = parts.group("v6") != null;
        InetAddress network;
        try {
            network = InetAddress.ofLiteral(parts.group(isV6Syntax ? "v6" : "v4"));
        } catch (IllegalArgumentException malformed) {
            return null;
        }
        int addressBits = network.getAddress().length * Byte.SIZE;
        int mappedBits = isV6Syntax && network instanceof Inet4Address ? MAPPED_PREFIX_BITS : 0;
        var bits = parts.group("bits");
        int prefixBits = bits == null ? addressBits : Integer.parseInt(bits) - mappedBits;
        var zone = parts.group("zone");
        return prefixBits < 0
                        || prefixBits > addressBits
                        || (zone != null && network instanceof Inet4Address)
                ? null
                : new HostPattern(network, prefixBits, zone);
    }

    private boolean contains(HostPattern other) {
        byte[] own = network.getAddress();
        byte[] others = other.network.getAddress();
        if (own.length != others.length
                || other.prefixBits < prefixBits
                || (zone != null && !zone.equals(other.zone))) {
            return false;
        }
        for (int bit = 0; bit < prefixBits; bit++) {
            if (((own[bit / Byte.SIZE] ^ others[bit / Byte.SIZE]) & (0x80 >> (bit % Byte.SIZE)))
                    != 0) {
                return false;
            }
        }
        return true;
    }
}
