package io.moldau.env;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Allocates ports for servers that start a moment later, or that restart after being killed.
///
/// The ports are below the ephemeral range (32768 and up on Linux), because an ephemeral port could
/// become the local port of any connection before the server binds it. Thread-safe.
public final class FreePorts {
    /// Test JVMs that run side by side each set another `moldau.port.block`, from 1 up, and so
    /// never take the port of a node that another one has killed and will restart.
    private static final int BLOCK = Integer.getInteger("moldau.port.block", 0);

    private static final int COUNT = BLOCK == 0 ? 9_000 : 2_500;
    private static final int FROM = BLOCK == 0 ? 23_000 : 13_000 + (BLOCK - 1) % 4 * COUNT;

    /// Starts at a random value, so that two processes rarely choose the same port, and increments,
    /// so that one process does not.
    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private FreePorts() {}

    /// Returns a port that is free on all local addresses. A port repeats only after the whole
    /// range has been tried.
    public static int next() {
        int port;
        do {
            port = FROM + Math.floorMod(NEXT.getAndIncrement(), COUNT);
        } while (!isFree(port));
        return port;
    }

    /// Returns true if no socket listens on the port on any address.
    public static boolean isFree(int port) {
        try (var socket = new ServerSocket(port)) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
