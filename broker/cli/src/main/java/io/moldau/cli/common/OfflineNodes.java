package io.moldau.cli.common;

import io.moldau.broker.text.NameLists;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/// Finds and names the brokers that are registered but fenced.
public final class OfflineNodes {
    private OfflineNodes() {}

    /// Returns a sentence for a command that shows only the brokers that are online.
    public static Optional<String> notice(Admin admin)
            throws ExecutionException, InterruptedException {
        var ids = brokers(admin).stream().filter(Node::isFenced).map(Node::id).sorted().toList();
        return ids.isEmpty() ? Optional.empty() : Optional.of(message(ids));
    }

    /// Only a broker itself responds to requests for its settings, and the admin client would wait
    /// for it until its timeout.
    ///
    /// @throws CliException if the resource is a broker that is offline or does not exist
    public static void requireOnline(Admin admin, ConfigResource resource)
            throws ExecutionException, InterruptedException {
        boolean isBroker =
                resource.type() == ConfigResource.Type.BROKER
                        || resource.type() == ConfigResource.Type.BROKER_LOGGER;
        if (!isBroker || !resource.name().matches("\\d{1,9}")) {
            return;
        }
        int id = Integer.parseInt(resource.name());
        var brokers = brokers(admin);
        var broker = brokers.stream().filter(node -> node.id() == id).findFirst();
        if (broker.isEmpty()) {
            throw CliException.failure(
                    "There is no broker %s; the brokers are %s."
                            .formatted(id, brokers.stream().map(Node::id).sorted().toList()));
        }
        if (broker.get().isFenced()) {
            throw CliException.failure(
                    "The settings of a broker can be read or changed only while it runs. "
                            + message(List.of(id)));
        }
    }

    static String message(List<Integer> ids) {
        var names = NameLists.abbreviate(ids.stream().map(Object::toString).toList());
        return (ids.size() == 1
                        ? "Node %s is offline: start it, or run 'moldau cluster health'."
                        : "Nodes %s are offline: start them, or run 'moldau cluster health'.")
                .formatted(names);
    }

    /// Returns the ways to bring the partitions of a removed node online.
    public static String stepsAfterRemoval(int id) {
        return ("If the data directory of node %s still exists, keep it: run 'moldau recover --rejoin' on it, and start the node."
                        + " To continue without its records, run 'moldau partitions elect TOPIC --unclean'."
                        + " For a partition without another replica, first finalize any upgrade, and start an empty node with node.id=%s.")
                .formatted(id, id);
    }

    /// Returns those of the nodes that are not registered, or none if the cluster does not tell.
    static List<Integer> unregistered(Admin admin, List<Integer> ids)
            throws ExecutionException, InterruptedException {
        var all = admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true));
        return Lookups.find(
                        all.nodes(),
                        UnsupportedVersionException.class,
                        ClusterAuthorizationException.class)
                .map(nodes -> nodes.stream().map(Node::id).toList())
                .map(registered -> ids.stream().filter(id -> !registered.contains(id)).toList())
                .orElse(List.of());
    }

    /// Kafka before 4.0 does not list its fenced brokers.
    private static Collection<Node> brokers(Admin admin)
            throws ExecutionException, InterruptedException {
        var all = admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true));
        var found = Lookups.find(all.nodes(), UnsupportedVersionException.class);
        return found.isPresent() ? found.get() : admin.describeCluster().nodes().get();
    }
}
