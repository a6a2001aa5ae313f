package io.moldau.cli.endpoint;

import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Lookups;
import io.moldau.env.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;

/// Finds the URLs of admin endpoints: those that the user gave, or else those in the nodes'
/// settings. No HTTPS port is assumed, because it would receive the user's login. Thread-safe.
public final class EndpointLocator {
    private static final String DEFAULT_ADDRESS = "127.0.0.1:9644";

    private final Admin admin;
    private final List<String> given;

    /// By node id. A node that has just failed no longer responds to DescribeConfigs.
    private final Map<Integer, String> urls = new ConcurrentHashMap<>();

    EndpointLocator(Admin admin, List<String> given, boolean clientUsesTls) {
        this.admin = admin;
        this.given = given.stream().map(text -> url(clientUsesTls, text)).toList();
    }

    /// Parses HOST:PORT, or a port of this machine.
    public static HostPort parse(String text) {
        try {
            return HostPort.parse(text.matches("\\d+") ? ":" + text : text);
        } catch (IllegalArgumentException _) {
            throw CliException.usage("%s is not of the form HOST:PORT.".formatted(text));
        }
    }

    /// Returns the URL of an endpoint that the user gave as a URL or as HOST:PORT.
    static String url(boolean usesTls, String text) {
        return text.matches("https?://.+")
                ? text.replaceFirst("/+$", "")
                : url(usesTls, parse(text));
    }

    private static String url(boolean usesTls, HostPort address) {
        return (usesTls ? "https://" : "http://")
                + (address.host().isEmpty() ? new HostPort("localhost", address.port()) : address);
    }

    /// Returns the URLs that the user gave.
    List<String> given() {
        return given;
    }

    /// @throws CliException if the node has no endpoint that this machine can reach
    String urlOf(Node node) throws Exception {
        var url = urls.get(node.id());
        if (url == null) {
            url = locate(node);
            urls.put(node.id(), url);
        }
        return url;
    }

    /// Makes the next lookup read the node's settings again.
    void forget(Node node) {
        urls.remove(node.id());
    }

    private String locate(Node node) throws Exception {
        var described = Lookups.config(admin, ConfigResource.Type.BROKER, node.idString());
        var settings = Lookups.find(described, ClusterAuthorizationException.class).orElse(null);
        if (settings == null) {
            throw unknown(node, "the user lacks DESCRIBE_CONFIGS on the cluster");
        }
        boolean usesTls = Boolean.parseBoolean(Lookups.value(settings, "admin.tls", "false"));
        // Without the setting, a node also starts if another process has the default port.
        var configured = Lookups.value(settings, "admin.listen", usesTls ? "" : DEFAULT_ADDRESS);
        if (configured.isEmpty()) {
            throw unknown(node, "its admin.listen is not set");
        }
        if (configured.equals("none")) {
            throw CliException.failure(
                    "Node %s has no admin endpoint: its admin.listen is none."
                            .formatted(node.id()));
        }
        return url(usesTls, reachable(node, parse(configured)));
    }

    private static CliException unknown(Node node, String reason) {
        return CliException.failure(
                "The admin endpoint of node %s is not known, because %s; name it with --admin."
                        .formatted(node.id(), reason));
    }

    /// Prefers the advertised host, which the node's certificate names.
    private static HostPort reachable(Node node, HostPort address) throws IOException {
        var bound = address.host().isEmpty() ? null : InetAddress.getByName(address.host());
        var advertised = InetAddress.getByName(node.host());
        if (bound == null || bound.isAnyLocalAddress() || bound.equals(advertised)) {
            return new HostPort(node.host(), address.port());
        }
        if (bound.isLoopbackAddress()
                && !advertised.isLoopbackAddress()
                && NetworkInterface.getByInetAddress(advertised) == null) {
            throw CliException.failure(
                    "The admin endpoint of node %s (%s) listens only on loopback: run this command on %s, or set admin.listen to a reachable address and admin.tls=true."
                            .formatted(node.id(), address, node.host()));
        }
        return address;
    }
}
