package io.moldau.cli.common;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.client.StandbyAccess;
import io.moldau.cli.text.Table;
import io.moldau.env.Environment;
import io.moldau.env.HostPort;
import io.moldau.env.HttpUrl;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MinimumLevel;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.jspecify.annotations.Nullable;

/// Asks a node's admin endpoint why the node does not serve a request. A node that waits for the
/// metadata quorum has not opened its client ports, so it cannot be asked for that address.
final class NodeDiagnosis {
    private static final String ADMIN_VARIABLE = "MOLDAU_ADMIN";
    private static final int CLIENT_PORT_DEFAULT = 9092;
    private static final int ADMIN_PORT_DEFAULT = 9644;
    private static final int TIMEOUT_MS = 1_000;
    private static final String LISTENER_TIMEOUT_MS = "2000";
    private static final int RESPONSE_BYTES_MAX = 2_048;

    private NodeDiagnosis() {}

    /// Returns the reason why a node is not ready, as a sentence for the operator, if one gives it.
    static Optional<String> of(List<InetSocketAddress> bootstrap) {
        return endpoints(bootstrap, Environment.ofProcess().get(ADMIN_VARIABLE).orElse(null))
                .stream()
                .flatMap(endpoint -> ask(endpoint).stream())
                .findFirst();
    }

    /// Returns the reason if a bootstrap server waits for the [MinimumLevel]. Its Kafka listener
    /// shows that to any user.
    ///
    /// @param settings a copy of the client's settings, which this method changes
    static Optional<String> ofFeatureLevel(Properties settings) {
        return askListener(settings).flatMap(NodeDiagnosis::ofFeatureLevel);
    }

    /// Returns the reason if a bootstrap server belongs to a pair and is not its primary.
    ///
    /// @param settings as for [#ofFeatureLevel(Properties)]
    static Optional<String> ofPairRole(Properties settings) {
        var note =
                StandbyAccess.isAdministrator(settings.getProperty("client.id", ""))
                        ? ""
                        : " To reach this cluster, use a client.id that begins with %s."
                                .formatted(StandbyAccess.CLIENT_ID_PREFIX);
        return askListener(settings)
                .flatMap(StandbyAccess::refusalIn)
                .map(refusal -> Table.printable(refusal) + note);
    }

    private static Optional<ApiVersionsResponseData> askListener(Properties settings) {
        settings.put("client.id", ClientOptions.CLIENT_ID);
        settings.put("request.timeout.ms", LISTENER_TIMEOUT_MS);
        settings.put("socket.connection.setup.timeout.ms", LISTENER_TIMEOUT_MS);
        try (var client = new ClusterClient(settings)) {
            return Optional.of(client.versionsOf(client.anyBroker()));
        } catch (IOException | KafkaException _) {
            return Optional.empty(); // The caller reports its own failure.
        }
    }

    private static Optional<String> ofFeatureLevel(ApiVersionsResponseData versions) {
        var supported = versions.supportedFeatures().find(FeatureLevel.FEATURE_NAME);
        // Earlier versions serve clients at any level.
        return Optional.ofNullable(versions.finalizedFeatures().find(FeatureLevel.FEATURE_NAME))
                .filter(_ -> supported != null && supported.maxVersion() > FeatureLevel.MINIMUM)
                .filter(level -> level.maxVersionLevel() < FeatureLevel.MINIMUM)
                .map(level ->
                        MinimumLevel.describe(
                                level.maxVersionLevel(),
                                "Run 'moldau cluster health' for the cause and the remedy."));
    }

    /// The default admin port is assumed only beside the default client port. Otherwise it may
    /// belong to another node on the same machine.
    static List<String> endpoints(List<InetSocketAddress> bootstrap, @Nullable String configured) {
        if (configured != null && !configured.isBlank()) {
            return Stream.of(configured.split(",", -1))
                    .map(String::strip)
                    .map(address -> address.matches("\\d+") ? "127.0.0.1:" + address : address)
                    .map(address -> address.contains("://") ? address : "http://" + address)
                    .toList();
        }
        return bootstrap.stream()
                .filter(address -> address.getPort() == CLIENT_PORT_DEFAULT)
                .map(address ->
                        "http://" + new HostPort(address.getHostString(), ADMIN_PORT_DEFAULT))
                .toList();
    }

    private static Optional<String> ask(String endpoint) {
        try {
            var connection =
                    HttpUrl.of(HttpUrl.of(endpoint).toUri().resolve("/readyz")).connection();
            connection.setConnectTimeout(TIMEOUT_MS);
            connection.setReadTimeout(TIMEOUT_MS);
            if (connection.getResponseCode() != HttpURLConnection.HTTP_UNAVAILABLE
                    || connection.getErrorStream() == null) {
                return Optional.empty();
            }
            try (var body = connection.getErrorStream()) {
                return new String(body.readNBytes(RESPONSE_BYTES_MAX), StandardCharsets.UTF_8)
                        .lines()
                        .findFirst()
                        .map(reason -> "The node at %s reports: %s".formatted(endpoint, reason));
            }
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty(); // The caller reports its own failure.
        }
    }
}
