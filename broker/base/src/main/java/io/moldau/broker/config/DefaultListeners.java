package io.moldau.broker.config;

import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.env.HostPort;
import io.moldau.env.InstalledPackage;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Chooses the hosts of the listeners if `listeners` is not set: loopback, unless something shows
/// that other machines must connect. The port between nodes follows the listeners.
@NullMarked
final class DefaultListeners {
    private DefaultListeners() {}

    /// Whether the package, an advertised address or a peer implies other machines. The published
    /// ports of a container do not lead to its loopback interface.
    static boolean needNetwork(BrokerConfig config, Map<String, String> environment) {
        var cluster = config.cluster();
        var hosts =
                Stream.of(
                                advertised(config).map(ListenerParser.Entry::host),
                                cluster.join().stream().map(HostPort::host),
                                cluster.host().stream(),
                                config
                                        .find(ClusterSettings.LISTEN)
                                        .map(_ -> cluster.listen().host())
                                        .stream())
                        .flatMap(each -> each);
        return InstalledPackage.of(environment) == InstalledPackage.CONTAINER
                || config.find(NetworkSettings.ADVERTISED_PUBLISHED_HOST).isPresent()
                || !hosts.allMatch(HostPort::isLoopback);
    }

    static String onAllInterfaces(BrokerConfig config) {
        return withHosts(config, _ -> "");
    }

    /// A listener with an advertised loopback address binds that one.
    static String onLoopback(BrokerConfig config) {
        return withHosts(
                config,
                name ->
                        advertised(config)
                                .filter(entry -> entry.name().equals(name))
                                .map(ListenerParser.Entry::host)
                                .findFirst()
                                .orElse("localhost"));
    }

    private static Stream<ListenerParser.Entry> advertised(BrokerConfig config) {
        return config.getList(NetworkSettings.ADVERTISED_LISTENERS).stream()
                .map(text -> ListenerParser.parse("advertised.listeners", text));
    }

    private static String withHosts(BrokerConfig config, UnaryOperator<String> hostByName) {
        return config.getList(NetworkSettings.LISTENERS).stream()
                .map(text -> ListenerParser.parse("listeners", text))
                .map(entry ->
                        entry.name()
                                + "://"
                                + new HostPort(hostByName.apply(entry.name()), entry.port()))
                .collect(Collectors.joining(","));
    }
}
