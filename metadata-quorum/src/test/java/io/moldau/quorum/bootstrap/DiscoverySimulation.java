package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import io.moldau.quorum.bootstrap.DiscoveryResponse.Formed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// Simulates cluster discovery in rounds. In each round, every running node polls all of its
/// addresses in random order.
final class DiscoverySimulation {
    private final Random random;
    private final Map<HostPort, Node> nodesByAddress = new LinkedHashMap<>();
    private final List<Node> nodes = new ArrayList<>();

    DiscoverySimulation(long seed) {
        random = new Random(seed);
    }

    /// One node, including its restarts.
    final class Node {
        final Uuid directoryId;
        final ClusterDiscovery discovery;
        private boolean running = true;
        private DiscoveryResult result = new DiscoveryResult.Pending("not started");
        private Optional<InitialMembership> initialMembership = Optional.empty();

        private Node(ClusterDiscovery.Self self, List<HostPort> listed, BootstrapRules rules) {
            directoryId = self.directoryId();
            discovery = new ClusterDiscovery(self, listed, rules);
        }

        DiscoveryResult result() {
            return result;
        }

        Optional<InitialMembership> initialMembership() {
            return initialMembership;
        }

        String pendingReason() {
            return ((DiscoveryResult.Pending) result).reason();
        }

        void stop() {
            running = false;
        }

        void restart() {
            running = true;
        }

        private DiscoveryResponse discoveryResponse() {
            var waiting = discovery.discoveryResponse();
            return initialMembership
                    .map(cluster ->
                            new DiscoveryResponse(
                                    directoryId,
                                    waiting.nodeId(),
                                    Optional.of(cluster.clusterId()),
                                    waiting.address(),
                                    new Formed(cluster, List.of(), false)))
                    .orElse(waiting);
        }

        private void poll(HostPort address) {
            if (initialMembership.isPresent()) {
                return;
            }
            var other = nodesByAddress.get(address);
            if (other == null || !other.running) {
                result = discovery.onNoResponse(address, "connection refused");
                return;
            }
            other.discovery.onContacted(address);
            result = discovery.onResponse(address, other.discoveryResponse());
            switch (result) {
                case DiscoveryResult.CreateCluster(var bootstrapped) ->
                        initialMembership = Optional.of(bootstrapped);
                case DiscoveryResult.InitialVoter(var bootstrapped, _) ->
                        initialMembership = Optional.of(bootstrapped);
                case DiscoveryResult.Pending _,
                        DiscoveryResult.Join _,
                        DiscoveryResult.Reject _ -> {}
            }
        }
    }

    static HostPort at(String name) {
        return HostPort.parse(name, 9094).requireConnectable();
    }

    /// @param names the node's addresses, separated by commas
    /// @param join its `cluster.join` list
    Node start(String names, String join) {
        return start(names, join, OptionalInt.empty(), Optional.empty());
    }

    Node start(String names, String join, OptionalInt nodeId, Optional<String> clusterId) {
        return start(names, join, nodeId, clusterId, BootstrapRules.CLUSTER_JOIN);
    }

    Node start(String names, String join, BootstrapRules rules) {
        return start(names, join, OptionalInt.empty(), Optional.empty(), rules);
    }

    Node start(
            String names,
            String join,
            OptionalInt nodeId,
            Optional<String> clusterId,
            BootstrapRules rules) {
        var directoryId = new Uuid(random.nextLong(), random.nextLong());
        var self =
                new ClusterDiscovery.Self(
                        directoryId, nodeId, clusterId, Optional.empty(), "new-" + directoryId);
        var node = new Node(self, addresses(join), rules);
        nodes.add(node);
        addresses(names).forEach(name -> nodesByAddress.put(name, node));
        return node;
    }

    private static List<HostPort> addresses(String names) {
        return Stream.of(names.split(",", -1)).map(DiscoverySimulation::at).toList();
    }

    /// Starts a node that is already a single-node cluster.
    Node startStandalone(String name, String clusterId) {
        var node = start(name, name);
        node.initialMembership =
                Optional.of(
                        new InitialMembership(
                                clusterId,
                                List.of(new ClusterPeer(1, node.directoryId, at(name)))));
        return node;
    }

    void runRounds(int count) {
        for (int round = 0; round < count; round++) {
            record Request(Node node, HostPort address) {}
            var requests = new ArrayList<Request>();
            nodes.stream()
                    .filter(node -> node.running)
                    .forEach(node ->
                            node.discovery
                                    .addresses()
                                    .forEach(name -> requests.add(new Request(node, name))));
            Collections.shuffle(requests, random);
            requests.forEach(request -> request.node().poll(request.address()));
        }
    }
}
