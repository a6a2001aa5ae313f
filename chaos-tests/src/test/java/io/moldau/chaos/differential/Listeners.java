package io.moldau.chaos.differential;

import io.moldau.chaos.run.Acceptance;
import java.util.List;
import java.util.stream.IntStream;

/// The ports of a cluster's nodes, in the order of their ids.
record Listeners(List<Integer> plaintext, List<Integer> sasl) {
    /// Allocates free ports for nodes that are not running yet.
    static Listeners free(int nodeCount) {
        return new Listeners(freePorts(nodeCount), freePorts(nodeCount));
    }

    private static List<Integer> freePorts(int count) {
        return IntStream.range(0, count).map(_ -> Acceptance.freePort()).boxed().toList();
    }

    int nodeCount() {
        return plaintext.size();
    }
}
