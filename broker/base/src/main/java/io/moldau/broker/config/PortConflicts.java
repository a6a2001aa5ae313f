package io.moldau.broker.config;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.HostPort;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Rejects settings that give one port to two servers of a node, unless they bind different
/// addresses.
@NullMarked
final class PortConflicts {
    private final Map<String, HostPort> addressesByServer = new LinkedHashMap<>();

    /// @param server its name in the message
    /// @throws InvalidSettingException if the address overlaps an earlier one
    void add(String server, HostPort address) {
        var other = register(server, address);
        if (other.isPresent()) {
            throw new InvalidSettingException(
                    "%s has port %s, which %s also uses; give each its own port."
                            .formatted(server, address.port(), other.get()));
        }
    }

    /// Adds an address, and returns the first earlier server whose address overlaps it.
    Optional<String> register(String server, HostPort address) {
        var other =
                addressesByServer.entrySet().stream()
                        .filter(taken ->
                                address.port() != 0
                                        && address.port() == taken.getValue().port()
                                        && overlap(address.host(), taken.getValue().host()))
                        .map(Map.Entry::getKey)
                        .findFirst();
        addressesByServer.put(server, address);
        return other;
    }

    private static boolean overlap(String host, String other) {
        return HostPort.isWildcard(host)
                || HostPort.isWildcard(other)
                || host.equalsIgnoreCase(other);
    }
}
