package io.moldau.quorum;

import io.moldau.env.HostPort;
import io.moldau.quorum.RunReport.Event;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Forwards the connections between quorum nodes. Each node reaches each other node at a port of
/// its own, so a fault affects one direction of one pair, and all of its calls and streams.
/// Thread-safe.
final class FaultyNetwork implements AutoCloseable {
    /// The state of the connections that one node opens to another.
    enum LinkState {
        OPEN,
        /// Connections are closed at once.
        RESET,
        /// Requests and responses arrive only when the link opens.
        SILENT,
        /// Requests arrive, and their responses only when the link opens.
        NO_RESPONSES,
        /// The current connections break. Their last requests arrive when the link opens, after
        /// those of newer connections.
        OVERTAKING
    }

    private record Route(int from, int to) {}

    private static final class Link {
        final ServerSocket listener;
        final Set<Connection> connections = new HashSet<>();
        LinkState state = LinkState.OPEN;

        Link() throws IOException {
            listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        }
    }

    private static final class Connection {
        final Link link;
        final Socket client;
        final Socket server;
        volatile boolean isOvertaken;

        Connection(Link link, Socket client, Socket server) {
            this.link = link;
            this.client = client;
            this.server = server;
        }

        void close() {
            closeQuietly(client);
            closeQuietly(server);
        }
    }

    private final RunReport report;
    private final Map<Route, Link> links = new HashMap<>();
    private final Map<Integer, Integer> portsByNode = new HashMap<>();
    private volatile Runnable beforeDelivery = () -> {};

    FaultyNetwork(RunReport report) {
        this.report = report;
    }

    /// Returns the address at which `from` reaches `to`.
    synchronized HostPort address(int from, int to) {
        return new HostPort("127.0.0.1", link(from, to).listener.getLocalPort());
    }

    synchronized void attach(int node, int port) {
        portsByNode.put(node, port);
    }

    /// On return, nothing that the node sends from now on will arrive.
    synchronized void detach(int node) {
        portsByNode.remove(node);
        links.forEach((route, link) -> {
            if (route.from() == node || route.to() == node) {
                link.connections.forEach(Connection::close);
            }
        });
        notifyAll();
    }

    synchronized void set(int from, int to, LinkState state) {
        var link = link(from, to);
        link.state = state;
        if (state == LinkState.RESET) {
            link.connections.forEach(Connection::close);
        }
        link.connections.forEach(each -> each.isOvertaken |= state == LinkState.OVERTAKING);
        notifyAll();
    }

    /// Sets the state of both directions between the two groups.
    synchronized void set(List<Integer> some, List<Integer> others, LinkState state) {
        for (int one : some) {
            for (int other : others) {
                if (one != other) {
                    set(one, other, state);
                    set(other, one, state);
                }
            }
        }
    }

    synchronized void heal() {
        links.values().forEach(link -> link.state = LinkState.OPEN);
        notifyAll();
    }

    /// Runs `hook` after bytes were sent, and before the state of their link is looked at.
    void beforeDelivery(Runnable hook) {
        beforeDelivery = hook;
    }

    private Link link(int from, int to) {
        return links.computeIfAbsent(
                new Route(from, to),
                route -> {
                    try {
                        var link = new Link();
                        Thread.ofVirtual().start(() -> accept(route, link));
                        return link;
                    } catch (IOException failed) {
                        throw new UncheckedIOException(failed);
                    }
                });
    }

    private void accept(Route route, Link link) {
        while (!link.listener.isClosed()) {
            try {
                connect(route, new Connection(link, link.listener.accept(), new Socket()));
            } catch (IOException _) {
                // The network is closed.
            }
        }
    }

    private synchronized void connect(Route route, Connection connection) {
        var port = portsByNode.get(route.to());
        if (port == null
                || !portsByNode.containsKey(route.from())
                || connection.link.state == LinkState.RESET) {
            connection.close();
            return;
        }
        connection.link.connections.add(connection);
        Thread.ofPlatform().daemon().name("test-network").start(() -> forward(connection, port));
    }

    private void forward(Connection connection, int port) {
        try {
            connection.server.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            connection.server.setTcpNoDelay(true);
            connection.client.setTcpNoDelay(true);
            Thread.ofPlatform()
                    .daemon()
                    .name("test-network")
                    .start(() -> forwardResponses(connection));
            forwardRequests(connection);
        } catch (IOException | InterruptedException _) {
            // One side has closed the connection.
        }
        connection.close();
        synchronized (this) {
            connection.link.connections.remove(connection);
            notifyAll();
        }
    }

    private void forwardRequests(Connection connection) throws IOException, InterruptedException {
        var buffer = new byte[16 * 1024];
        var in = connection.client.getInputStream();
        for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
            beforeDelivery.run();
            if (connection.isOvertaken) {
                deliverLate(connection, buffer, count);
                return;
            }
            waitWhile(connection, Set.of(LinkState.SILENT));
            connection.server.getOutputStream().write(buffer, 0, count);
        }
    }

    private void deliverLate(Connection connection, byte[] request, int count)
            throws IOException, InterruptedException {
        connection.client.close();
        waitWhile(connection, Set.of(LinkState.OVERTAKING, LinkState.SILENT));
        connection.server.getOutputStream().write(request, 0, count);
        report.count(Event.LATE_REQUESTS);
        // The node may cancel a request if the connection closes before it has responded.
        connection.server.setSoTimeout(100);
        connection.server.getInputStream().transferTo(OutputStream.nullOutputStream());
    }

    private void forwardResponses(Connection connection) {
        var buffer = new byte[16 * 1024];
        try (var client = connection.client) {
            var in = connection.server.getInputStream();
            for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
                beforeDelivery.run();
                waitWhile(connection, Set.of(LinkState.SILENT, LinkState.NO_RESPONSES));
                client.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException | InterruptedException _) {
            // One side has closed the connection.
        }
    }

    private synchronized void waitWhile(Connection connection, Set<LinkState> states)
            throws InterruptedException {
        while (states.contains(connection.link.state) && !connection.server.isClosed()) {
            wait();
        }
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // It is closed anyway.
        }
    }

    @Override
    public synchronized void close() {
        portsByNode.clear();
        for (var link : links.values()) {
            closeQuietly(link.listener);
            link.connections.forEach(Connection::close);
        }
        notifyAll();
    }
}
