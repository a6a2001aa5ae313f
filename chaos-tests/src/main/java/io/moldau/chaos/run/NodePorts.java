package io.moldau.chaos.run;

import io.moldau.env.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.IntStream;

/// A block of ports for the nodes of a [ManagedCluster], with one range for each kind of listener.
///
/// @param base the first port of the block
/// @param rangeSize the number of ports in a range; it exceeds the highest node ID
/// @param reservation listens on `base`, which no node uses, so that no other run takes the block
///   while the nodes are down
record NodePorts(int base, int rangeSize, ServerSocket reservation) implements AutoCloseable {
    private static final int FIRST_PORT = 22_000;
    private static final int LAST_PORT = 29_000;
    private static final int RANGES = 4;
    private static final int RANGE_SIZE_MIN = 10;

    /// The distance between blocks. It is the same for clusters of up to 103 nodes, so that their
    /// runs compete for the same reservations.
    private static final int BLOCK_DISTANCE = 416;

    /// Reserves a free block for nodes 1 to `nodes`. It is below the ephemeral range, so that no
    /// connection takes the port of a stopped node.
    static NodePorts reserve(int nodes) {
        int rangeSize = Math.max(RANGE_SIZE_MIN, nodes + 1);
        int blockSize = RANGES * rangeSize;
        for (int base = FIRST_PORT; base + blockSize <= LAST_PORT; base += BLOCK_DISTANCE) {
            NodePorts ports;
            try {
                ports =
                        new NodePorts(
                                base,
                                rangeSize,
                                new ServerSocket(base, 1, InetAddress.getLoopbackAddress()));
            } catch (IOException inUse) {
                continue;
            }
            if (IntStream.range(base + 1, base + blockSize).allMatch(FreePorts::isFree)) {
                return ports;
            }
            ports.close();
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

    @Override
    public void close() {
        try {
            reservation.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot release port " + base, e);
        }
    }
}
