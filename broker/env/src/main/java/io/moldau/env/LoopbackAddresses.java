package io.moldau.env;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/// The loopback addresses beside 127.0.0.1. Linux has all of 127.0.0.0/8, and macOS only those that
/// were added as aliases.
public final class LoopbackAddresses {
    private LoopbackAddresses() {}

    /// Returns the address, after checking that a socket can be bound to it.
    ///
    /// @throws UncheckedIOException if not; the message has the remedy
    public static InetAddress require(String literal) {
        var address = InetAddress.ofLiteral(literal);
        try (var _ = new ServerSocket(0, 1, address)) {
            return address;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "this machine lacks the loopback address %1$s; on macOS, run .ci/add-loopback-addresses, or add it with sudo ifconfig lo0 alias %1$s"
                            .formatted(literal),
                    e);
        }
    }
}
