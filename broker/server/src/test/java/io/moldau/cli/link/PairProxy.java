package io.moldau.cli.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Forwards the connections of the other cluster to one node, counts their bytes, and cuts them.
final class PairProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final LongAdder bytes = new LongAdder();
    private final int targetPort;
    private volatile boolean isCut;

    PairProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        Thread.startVirtualThread(this::accept);
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /// Returns the bytes in both directions.
    long bytes() {
        return bytes.sum();
    }

    void setCut(boolean cut) throws IOException {
        isCut = cut;
        if (cut) {
            for (var socket : sockets) {
                socket.close();
            }
        }
    }

    private void accept() {
        try {
            while (true) {
                var client = listener.accept();
                Thread.startVirtualThread(() -> forward(client));
            }
        } catch (IOException _) {
            // The proxy is closed.
        }
    }

    private void forward(Socket client) {
        sockets.add(client);
        try (client;
                var node = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
            Thread.startVirtualThread(() -> copy(node, client));
            copy(client, node);
        } catch (IOException _) {
            // The node has stopped.
        }
        sockets.remove(client);
    }

    private void copy(Socket from, Socket to) {
        var buffer = new byte[64 * 1024];
        try (to) {
            to.setTcpNoDelay(true);
            var in = from.getInputStream();
            for (int count = in.read(buffer); count > 0 && !isCut; count = in.read(buffer)) {
                bytes.add(count);
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException _) {
            // One side has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        setCut(true);
    }
}
