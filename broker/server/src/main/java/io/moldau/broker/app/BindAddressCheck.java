package io.moldau.broker.app;

import static java.util.stream.Collectors.joining;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.HttpEndpoint;
import io.moldau.env.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Finds the host names in the settings that make a port listen on fewer addresses than the name
/// suggests. A port is bound to the first address that its name has on this machine.
final class BindAddressCheck {
    private BindAddressCheck() {}

    /// Returns one warning for each such name.
    static List<String> warnings(BrokerConfig config) {
        return warnings(config, BindAddressCheck::resolve);
    }

    static List<String> warnings(
            BrokerConfig config, Function<String, List<InetAddress>> resolver) {
        var portsByHost = new LinkedHashMap<String, List<String>>();
        portsOf(config)
                .forEach((port, host) ->
                        portsByHost.computeIfAbsent(host, _ -> new ArrayList<>()).add(port));
        return portsByHost.entrySet().stream()
                .filter(entry -> isMachineName(entry.getKey()))
                .flatMap(entry ->
                        warning(
                                entry.getKey(),
                                resolver.apply(entry.getKey()),
                                String.join(", ", entry.getValue()))
                                .stream())
                .toList();
    }

    private static Map<String, String> portsOf(BrokerConfig config) {
        var hosts = new LinkedHashMap<String, String>();
        config.listeners().forEach(spec -> hosts.put("listener " + spec.name(), spec.host()));
        hosts.put("cluster.listen", config.cluster().listen().host());
        config.cluster().admin().ifPresent(admin -> hosts.put("admin.listen", admin.host()));
        for (var service : HttpEndpoint.Service.values()) {
            service.endpointIn(config)
                    .ifPresent(port -> hosts.put(service.listenSetting(), port.listen().host()));
        }
        return hosts;
    }

    private static boolean isMachineName(String host) {
        return !HostPort.isWildcard(host)
                && !HostPort.isIpAddress(host)
                && !host.toLowerCase(Locale.ROOT).matches("(.*\\.)?localhost(\\..*)?");
    }

    private static Optional<String> warning(
            String host, List<InetAddress> addresses, String ports) {
        if (addresses.isEmpty()) {
            return Optional.empty(); // Binding the port fails with its own message.
        }
        var bound = addresses.getFirst();
        if (bound.isLoopbackAddress()) {
            return Optional.of(
                    "%s resolves to the loopback address %s on this machine, so other machines cannot connect to %s: correct /etc/hosts, or replace the name with an IP address"
                            .formatted(host, bound.getHostAddress(), ports));
        }
        // A client that fails with one IP version tries the other.
        var others =
                addresses.stream()
                        .filter(other -> other.getClass() == bound.getClass())
                        .filter(other -> !other.equals(bound) && !other.isLoopbackAddress())
                        .map(InetAddress::getHostAddress)
                        .distinct()
                        .collect(joining(", "));
        return others.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "%s has several addresses, and this node accepts connections to %s only at %s, not at %s: replace the name with an IP address, or with 0.0.0.0 for all interfaces"
                                .formatted(host, ports, bound.getHostAddress(), others));
    }

    private static List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException _) {
            return List.of();
        }
    }
}
