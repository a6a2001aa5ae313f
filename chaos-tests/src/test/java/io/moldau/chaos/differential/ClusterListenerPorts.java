package io.moldau.chaos.differential;

import io.moldau.chaos.run.AcceptanceSupport;
import java.util.List;
import java.util.stream.IntStream;

/// The ports of a cluster's nodes, in the order of their ids.
record ClusterListenerPorts(List<Integer> plaintext, List<Integer> sasl) {
    /// Allocates free ports for nodes that are not running yet.
    static ClusterListenerPorts free(int nodeCount) {
        return new ClusterListenerPorts(freePorts(nodeCount), freePorts(nodeCount));
    }

    private static List<Integer> freePorts(int count) {
        return IntStream.range(0, count).map(_ -> AcceptanceSupport.freePort()).boxed().toList();
    }

    int nodeCount() {
        return plaintext.size();
    }
}
