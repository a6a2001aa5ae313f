package io.moldau.cli.common;

import io.moldau.env.HostPort;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;

/// An HTTP client for the nodes' admin endpoints, which provide data that the Kafka protocol does
/// not. A node's address is taken from its `admin.listen` setting.
public final class AdminEndpointClient {
    private static final int CONNECT_TIMEOUT_MS = 2_000;
    private static final int READ_TIMEOUT_MS = 15_000;
    private static final String DEFAULT_ADDRESS = "127.0.0.1:9644";

    private AdminEndpointClient() {}

    /// Sends a GET request to the node's admin endpoint and returns the lines of the response.
    ///
    /// @throws CliException the endpoint is unreachable from this machine or returns an error
    public static List<String> getLines(Admin admin, Node node, String path) throws Exception {
        return getLines(addressOf(admin, node), path);
    }

    /// Returns the address of the node's admin endpoint.
    public static HostPort addressOf(Admin admin, Node node) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.BROKER, node.idString());
        ConfigEntry entry =
                admin.describeConfigs(List.of(resource))
                        .values()
                        .get(resource)
                        .get()
                        .get("admin.listen");
        var configured = entry == null || entry.value() == null ? DEFAULT_ADDRESS : entry.value();
        if (configured.equals("none")) {
            throw CliException.failure(
                    "Node %s has no admin endpoint: its admin.listen is none."
                            .formatted(node.id()));
        }
        var address = parse(configured);
        if (isAnyAddress(address.host())) {
            return new HostPort(node.host(), address.port());
        }
        if (isLoopback(address.host()) && !isLocal(node.host())) {
            throw CliException.failure(
                    "The admin endpoint of node %s (%s) listens only on loopback: run this command on %s, or set admin.listen to a reachable address."
                            .formatted(node.id(), address, node.host()));
        }
        return address;
    }

    /// Parses HOST:PORT, or a port of this machine.
    public static HostPort parse(String text) {
        try {
            return HostPort.parse(text.matches("\\d+") ? ":" + text : text);
        } catch (IllegalArgumentException _) {
            throw CliException.usage("%s is not of the form HOST:PORT.".formatted(text));
        }
    }

    private static boolean isAnyAddress(String host) throws UnknownHostException {
        return host.isEmpty() || InetAddress.getByName(host).isAnyLocalAddress();
    }

    private static boolean isLoopback(String host) throws UnknownHostException {
        return InetAddress.getByName(host).isLoopbackAddress();
    }

    private static boolean isLocal(String host) throws IOException {
        var address = InetAddress.getByName(host);
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    /// Sends a GET request and returns the lines of the response.
    ///
    /// @throws CliException the endpoint is unreachable or returns an error
    public static List<String> getLines(HostPort address, String path) {
        var uri = URI.create("http://" + address + path);
        try {
            var connection = (HttpURLConnection) uri.toURL().openConnection();
            connection.setConnectTimeout(CONNECT_TIMEOUT_MS);
            connection.setReadTimeout(READ_TIMEOUT_MS);
            int status = connection.getResponseCode();
            var stream = status < 400 ? connection.getInputStream() : connection.getErrorStream();
            try (stream) {
                var text = new String(stream.readAllBytes(), StandardCharsets.UTF_8);
                if (status == HttpURLConnection.HTTP_FORBIDDEN) {
                    throw CliException.failure(
                            "The admin endpoint %s rejected the request: %s"
                                    .formatted(address, text.strip()));
                }
                if (status >= 400) {
                    throw CliException.failure(text.strip());
                }
                return text.lines().toList();
            }
        } catch (IOException e) {
            throw CliException.failure(
                    "Cannot reach the admin endpoint %s: %s.".formatted(address, e.getMessage()));
        }
    }
}
