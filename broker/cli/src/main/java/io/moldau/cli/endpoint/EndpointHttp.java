package io.moldau.cli.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.SessionModel;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.admin.route.PageFormats;
import io.moldau.cli.common.CliException;
import io.moldau.env.HttpUrl;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/// Sends GET requests to admin endpoints, with the certificates and the credentials of the Kafka
/// client. Thread-safe.
///
/// Credentials are only sent over TLS. Without it, even a local port may belong to another process.
final class EndpointHttp {
    private static final int CONNECT_TIMEOUT_MS = 2_000;
    private static final int READ_TIMEOUT_MS = 15_000;

    private final Map<String, Object> settings;
    private @Nullable SSLSocketFactory sockets;

    /// @param clusterId the cluster that handled a request of the admin API
    /// @param requiresLogin whether a page has rejected the client for lack of a valid login
    record Response(
            int status,
            boolean isJson,
            @Nullable String clusterId,
            boolean requiresLogin,
            String body) {}

    EndpointHttp(Properties clientProperties) {
        settings = AdminClientConfig.configDef().parse(clientProperties);
    }

    boolean clientUsesTls() {
        return protocol().endsWith("SSL");
    }

    /// Returns the name with which the client logs in, if it has a password.
    Optional<String> userName() {
        return protocol().startsWith("SASL")
                        && new HttpCredentials(settings).loginOptions().get("username")
                                instanceof String name
                ? Optional.of(name)
                : Optional.empty();
    }

    private String protocol() {
        return ((String) settings.get("security.protocol")).toUpperCase(Locale.ROOT);
    }

    /// @throws CliException if the endpoint is unreachable
    Response get(String endpoint, String target) {
        return send("GET", endpoint, target, Map.of());
    }

    /// Sends a request without a body.
    Response send(String method, String endpoint, String target, Map<String, String> headers) {
        try {
            var connection = HttpUrl.of(endpoint + target).connection();
            connection.setRequestMethod(method);
            connection.setRequestProperty(SessionModel.CLIENT_HEADER, "moldau");
            headers.forEach(connection::setRequestProperty);
            connection.setConnectTimeout(CONNECT_TIMEOUT_MS);
            connection.setReadTimeout(READ_TIMEOUT_MS);
            if (connection instanceof HttpsURLConnection https) {
                secure(https, target.startsWith(ApiRoutes.PREFIX));
            }
            int status = connection.getResponseCode();
            try (var stream =
                    status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                var clusterId = connection.getHeaderField(ApiRoutes.CLUSTER_ID_HEADER);
                return new Response(
                        status,
                        "application/json".equals(connection.getContentType()),
                        clusterId == null ? null : URLDecoder.decode(clusterId, UTF_8),
                        connection.getHeaderField(PageFormats.NODE_HEADER) != null,
                        stream == null ? "" : new String(stream.readAllBytes(), UTF_8));
            }
        } catch (SSLException failure) {
            throw CliException.failure(
                    "Cannot establish TLS with the admin endpoint %s: %s. Check --trust and the node's admin.tls."
                            .formatted(endpoint, failure.getMessage()));
        } catch (IOException | IllegalArgumentException failure) {
            throw CliException.failure(
                    "Cannot reach the admin endpoint %s: %s."
                            .formatted(endpoint, failure.getMessage()));
        }
    }

    private void secure(HttpsURLConnection connection, boolean authenticates) {
        connection.setSSLSocketFactory(sockets());
        if ("".equals(settings.get("ssl.endpoint.identification.algorithm"))) {
            connection.setHostnameVerifier((_, session) -> session.isValid());
        }
        if (authenticates && protocol().startsWith("SASL")) {
            new HttpCredentials(settings)
                    .authorization(connection.getURL().getHost())
                    .ifPresent(value -> connection.setRequestProperty("Authorization", value));
        }
    }

    /// Connections are reused only with the same factory.
    private synchronized SSLSocketFactory sockets() {
        if (sockets == null) {
            try (var factory = new DefaultSslEngineFactory()) {
                factory.configure(settings);
                sockets = factory.sslContext().getSocketFactory();
            }
        }
        return sockets;
    }
}
