package io.moldau.broker.objectstore.s3;

import io.moldau.env.HttpUrl;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The value of `NO_PROXY`: `*`, or hosts, domains, addresses and address ranges, separated by
/// commas or spaces. An entry may have a port. A host name is not resolved to match an address.
@NullMarked
record NoProxyList(String text) {
    boolean contains(HttpUrl url) {
        var host = url.host().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        return Stream.of(text.toLowerCase(Locale.ROOT).split("[,\\s]+"))
                .map(entry -> entry.replaceFirst(":" + url.port() + "$", ""))
                .map(entry -> entry.replaceAll("^\\*?\\.|\\.$", ""))
                .anyMatch(entry ->
                        entry.equals("*")
                                || host.equals(entry)
                                || host.endsWith("." + entry)
                                || isInRange(host, entry));
    }

    private static boolean isInRange(String host, String range) {
        var parts = range.split("/", 2);
        try {
            byte[] address = InetAddress.ofLiteral(host).getAddress();
            byte[] network = InetAddress.ofLiteral(parts[0]).getAddress();
            int bits = Byte.SIZE * network.length;
            int prefixBits = parts.length == 1 ? bits : Integer.parseUnsignedInt(parts[1]);
            var difference = new BigInteger(1, address).xor(new BigInteger(1, network));
            return address.length == network.length && difference.bitLength() <= bits - prefixBits;
        } catch (IllegalArgumentException _) {
            return false; // One of them is a name.
        }
    }
}
