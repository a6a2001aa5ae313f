package io.moldau.cli.dev.cluster;

import io.moldau.broker.config.HttpEndpoint.Service;
import io.moldau.broker.config.definition.ClusterSettingParser;
import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.env.HostPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The addresses of the admin endpoint or another HTTP port in a cluster on one machine, whose
/// nodes share their settings. The port in the setting is that of node 1, and the next node has the
/// next.
///
/// @param setting the name of the setting with the address
/// @param addresses by node; empty if the server is off
@NullMarked
public record HttpAddresses(String setting, List<HostPort> addresses, boolean usesTls) {
    public static final String ADMIN_LISTEN = "admin.listen";
    public static final String REGISTRY_LISTEN = "schema.registry.listen";

    /// @param reserve returns its argument, or a free port for 0
    public static HttpAddresses ofAdmin(
            Map<String, String> settings, int nodes, IntUnaryOperator reserve) {
        return new HttpAddresses(
                ADMIN_LISTEN,
                consecutive(
                        settings.get(ADMIN_LISTEN),
                        ClusterSettingParser.ADMIN_PORT,
                        nodes,
                        reserve),
                Boolean.parseBoolean(settings.get(ClusterSettings.ADMIN_TLS.name())));
    }

    /// @param reserve returns its argument, or a free port for 0
    public static HttpAddresses of(
            Service service, Map<String, String> settings, int nodes, IntUnaryOperator reserve) {
        var setting = service.listenSetting();
        return new HttpAddresses(
                setting,
                consecutive(settings.get(setting), service.defaultPort(), nodes, reserve),
                Boolean.parseBoolean(settings.get(service.tlsSetting())));
    }

    private static List<HostPort> consecutive(
            @Nullable String value, int defaultPort, int nodes, IntUnaryOperator reserve) {
        var first =
                Optional.ofNullable(value)
                        .filter(text -> !text.equals("none"))
                        .flatMap(text -> ClusterSettingParser.parse(text, defaultPort))
                        .orElse(null);
        if (first == null) {
            return List.of();
        }
        return IntStream.range(0, nodes)
                .map(i -> reserve.applyAsInt(first.port() == 0 ? 0 : first.port() + i))
                .mapToObj(port -> new HostPort(first.host(), port))
                .toList();
    }

    public Map<String, String> settingsOf(int nodeId) {
        return addresses.isEmpty()
                ? Map.of()
                : Map.of(setting, addresses.get(nodeId - 1).toString());
    }

    /// Returns the URLs of all nodes, separated by commas, or null if the server is off.
    public @Nullable String urls() {
        return addresses.isEmpty()
                ? null
                : addresses.stream().map(this::url).collect(Collectors.joining(","));
    }

    public Optional<String> firstUrl() {
        return addresses.stream().findFirst().map(this::url);
    }

    private String url(HostPort address) {
        return (usesTls ? "https://" : "http://")
                + (HostPort.isWildcard(address.host())
                        ? new HostPort("localhost", address.port())
                        : address);
    }
}
