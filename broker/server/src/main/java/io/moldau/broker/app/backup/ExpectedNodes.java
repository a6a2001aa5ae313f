package io.moldau.broker.app.backup;

import io.moldau.env.HostPort;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Decides whether all nodes of a new cluster are running, so that a restore can assign replicas to
/// them.
///
/// @param join the addresses of `cluster.join`, which may include this node's
record ExpectedNodes(int self, List<HostPort> join, int brokersMin) {
    /// Returns what is missing, to follow "Waiting for". May resolve host names.
    Optional<String> missing(ClusterImage image) {
        var running = image.nodes().values().stream().filter(NodeImage::eligible).toList();
        var absent =
                join.stream()
                        .filter(address -> running.stream().noneMatch(node -> isAt(node, address)))
                        .toList();
        // The count covers nodes that advertise another address than the listed one.
        boolean isListed =
                running.stream()
                        .anyMatch(node ->
                                node.id() == self
                                        && join.stream().anyMatch(address -> isAt(node, address)));
        if (!absent.isEmpty() && running.size() < join.size() + (isListed ? 0 : 1)) {
            return Optional.of(
                    "the nodes at "
                            + absent.stream()
                                    .map(HostPort::toString)
                                    .collect(Collectors.joining(", ")));
        }
        var stopped =
                image.nodes().values().stream()
                        .filter(node -> !node.eligible())
                        .map(NodeImage::id)
                        .sorted()
                        .findFirst();
        if (stopped.isPresent()) {
            return Optional.of("node " + stopped.get());
        }
        long brokers = running.stream().filter(NodeImage::isBroker).count();
        return brokers < brokersMin
                ? Optional.of("brokers: %s of %s are running".formatted(brokers, brokersMin))
                : Optional.empty();
    }

    private static boolean isAt(NodeImage node, HostPort address) {
        var own = node.clusterAddress();
        return own != null
                && own.port() == address.port()
                && (own.host().equals(address.host())
                        || !Collections.disjoint(resolve(own), resolve(address)));
    }

    private static List<InetAddress> resolve(HostPort address) {
        try {
            return List.of(InetAddress.getAllByName(address.host()));
        } catch (UnknownHostException _) {
            return List.of(); // The name of a pod exists only once it runs.
        }
    }
}
