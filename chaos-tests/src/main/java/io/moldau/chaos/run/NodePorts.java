package io.moldau.chaos.run;

import io.moldau.env.FreePorts;
import java.util.stream.IntStream;

/// A block of ports for the nodes of a [ManagedCluster], with one range for each kind of listener.
///
/// @param base the first port of the block
/// @param rangeSize the number of ports in a range; it exceeds the highest node ID
record NodePorts(int base, int rangeSize) {
    private static final int FIRST_PORT = 22_000;
    private static final int LAST_PORT = 29_000;
    private static final int RANGES = 4;
    private static final int RANGE_SIZE_MIN = 10;

    /// Finds a free block for nodes 1 to `nodes`. It is below the ephemeral range, so that no
    /// connection takes the port of a stopped node.
    static NodePorts findFree(int nodes) {
        int rangeSize = Math.max(RANGE_SIZE_MIN, nodes + 1);
        int blockSize = RANGES * rangeSize;
        for (int base = FIRST_PORT; base + blockSize <= LAST_PORT; base += blockSize) {
            if (IntStream.range(base, base + blockSize).allMatch(FreePorts::isFree)) {
                return new NodePorts(base, rangeSize);
            }
        }
        throw new IllegalStateException(
                "no %s free ports between %s and %s".formatted(blockSize, FIRST_PORT, LAST_PORT));
    }

    int client(int nodeId) {
        return base + nodeId;
    }

    int peer(int nodeId) {
        return base + rangeSize + nodeId;
    }

    int admin(int nodeId) {
        return base + 2 * rangeSize + nodeId;
    }

    int secure(int nodeId) {
        return base + 3 * rangeSize + nodeId;
    }
}
