package io.moldau.quorum.bootstrap;

import io.moldau.peer.PeerAddress;
import io.moldau.quorum.bootstrap.Greeting.Formed;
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
final class Town {
    private final Random random;
    private final Map<PeerAddress, Node> doors = new LinkedHashMap<>();
    private final List<Node> nodes = new ArrayList<>();

    Town(long seed) {
        random = new Random(seed);
    }

    /// One node, including its restarts.
    final class Node {
        final Uuid directoryId;
        final ClusterDiscovery discovery;
        private boolean running = true;
        private Verdict verdict = new Verdict.KeepAsking("not started");
        private Optional<Formation> formation = Optional.empty();

        private Node(ClusterDiscovery.Self self, List<PeerAddress> named, FoundingRules rules) {
            directoryId = self.directoryId();
            discovery = new ClusterDiscovery(self, named, rules);
        }

        Verdict verdict() {
            return verdict;
        }

        Optional<Formation> formation() {
            return formation;
        }

        String waitsFor() {
            return ((Verdict.KeepAsking) verdict).why();
        }

        void stop() {
            running = false;
        }

        void startAgain() {
            running = true;
        }

        private Greeting greeting() {
            var waiting = discovery.greeting();
            return formation
                    .map(cluster ->
                            new Greeting(
                                    directoryId,
                                    waiting.nodeId(),
                                    Optional.of(cluster.clusterId()),
                                    waiting.address(),
                                    new Formed(cluster, List.of(), false)))
                    .orElse(waiting);
        }

        private void ask(PeerAddress address) {
            if (formation.isPresent()) {
                return;
            }
            var other = doors.get(address);
            if (other == null || !other.running) {
                verdict = discovery.unanswered(address, "refused");
                return;
            }
            other.discovery.called(address);
            verdict = discovery.answered(address, other.greeting());
            switch (verdict) {
                case Verdict.Found(var founded) -> formation = Optional.of(founded);
                case Verdict.Belong(var founded, _) -> formation = Optional.of(founded);
                case Verdict.KeepAsking _, Verdict.Join _, Verdict.Refuse _ -> {}
            }
        }
    }

    static PeerAddress at(String name) {
        return PeerAddress.parse(name, 9094);
    }

    /// @param names the node's addresses, separated by commas
    /// @param join its `cluster.join` list
    Node start(String names, String join) {
        return start(names, join, OptionalInt.empty(), Optional.empty());
    }

    Node start(String names, String join, OptionalInt nodeId, Optional<String> clusterId) {
        return start(names, join, nodeId, clusterId, FoundingRules.CLUSTER_JOIN);
    }

    Node start(String names, String join, FoundingRules rules) {
        return start(names, join, OptionalInt.empty(), Optional.empty(), rules);
    }

    private Node start(
            String names,
            String join,
            OptionalInt nodeId,
            Optional<String> clusterId,
            FoundingRules rules) {
        var directoryId = new Uuid(random.nextLong(), random.nextLong());
        var self =
                new ClusterDiscovery.Self(
                        directoryId, nodeId, clusterId, Optional.empty(), "new-" + directoryId);
        var node = new Node(self, addresses(join), rules);
        nodes.add(node);
        addresses(names).forEach(name -> doors.put(name, node));
        return node;
    }

    private static List<PeerAddress> addresses(String names) {
        return Stream.of(names.split(",", -1)).map(Town::at).toList();
    }

    /// Starts a node that is already a single-node cluster.
    Node lone(String name, String clusterId) {
        var node = start(name, name);
        node.formation =
                Optional.of(
                        new Formation(clusterId, List.of(new Peer(1, node.directoryId, at(name)))));
        return node;
    }

    void rounds(int count) {
        for (int round = 0; round < count; round++) {
            record Question(Node node, PeerAddress address) {}
            var questions = new ArrayList<Question>();
            nodes.stream()
                    .filter(node -> node.running)
                    .forEach(node ->
                            node.discovery
                                    .addresses()
                                    .forEach(name -> questions.add(new Question(node, name))));
            Collections.shuffle(questions, random);
            questions.forEach(question -> question.node().ask(question.address()));
        }
    }
}
