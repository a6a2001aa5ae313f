package io.moldau.cli.admin;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;

/// Reads the settings of several nodes.
final class NodeConfigs {
    private static final int TIMEOUT_MS = 5_000;

    private NodeConfigs() {}

    /// Returns the settings by node id, in ascending order.
    static Map<Integer, Config> read(Admin admin, Collection<Node> nodes)
            throws InterruptedException {
        var responses =
                admin.describeConfigs(
                                nodes.stream().map(NodeConfigs::resource).toList(),
                                new DescribeConfigsOptions().timeoutMs(TIMEOUT_MS))
                        .values();
        var configs = new TreeMap<Integer, Config>();
        for (var node : nodes) {
            try {
                configs.put(node.id(), responses.get(resource(node)).get());
            } catch (ExecutionException _) {
                // The node is unavailable or the principal is not authorized. Report the other
                // nodes.
            }
        }
        return configs;
    }

    private static ConfigResource resource(Node node) {
        return new ConfigResource(ConfigResource.Type.BROKER, node.idString());
    }
}
