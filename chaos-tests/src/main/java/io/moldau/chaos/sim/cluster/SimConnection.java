package io.moldau.chaos.sim.cluster;

import io.moldau.broker.api.ClientConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;

/// A node's side of a client connection, without a socket or a thread.
public interface SimConnection extends ClientConnection {
    InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 9092);

    @Override
    default String listener() {
        return "PLAINTEXT";
    }

    @Override
    default InetSocketAddress clientAddress() {
        return ADDRESS;
    }

    @Override
    default InetSocketAddress localAddress() {
        return ADDRESS;
    }

    @Override
    default Executor eventLoop() {
        return Runnable::run;
    }

    @Override
    default void clientSoftware(String name, String version) {
        // Not used in the simulation.
    }
}
