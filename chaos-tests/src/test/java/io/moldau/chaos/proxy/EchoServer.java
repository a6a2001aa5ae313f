package io.moldau.chaos.proxy;

import io.moldau.env.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// A mock node that sends one greeting byte on each connection and then echoes all data.
final class EchoServer implements AutoCloseable {
    static final int GREETING = '!';

    private final ServerSocket serverSocket;
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final AtomicLong receivedBytes = new AtomicLong();
    private final Thread acceptor = Thread.ofPlatform().daemon().unstarted(this::accept);

    private EchoServer(ServerSocket serverSocket) {
        this.serverSocket = serverSocket;
    }

    static EchoServer on(int port) {
        try {
            var socket = new ServerSocket();
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            var echo = new EchoServer(socket);
            echo.acceptor.start();
            return echo;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Starts a server on a port that is free on all addresses.
    static EchoServer onFreePort() {
        return on(FreePorts.next());
    }

    int port() {
        return serverSocket.getLocalPort();
    }

    InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port());
    }

    long receivedBytes() {
        return receivedBytes.get();
    }

    private void accept() {
        while (!serverSocket.isClosed()) {
            try {
                var connection = serverSocket.accept();
                connections.add(connection);
                Thread.ofVirtual().start(() -> echo(connection));
            } catch (IOException closed) {
                connections.removeIf(Socket::isClosed);
            }
        }
    }

    private void echo(Socket connection) {
        try (connection) {
            var out = connection.getOutputStream();
            out.write(GREETING);
            var buffer = new byte[64 * 1024];
            var in = connection.getInputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                receivedBytes.addAndGet(count);
                out.write(buffer, 0, count);
            }
        } catch (IOException e) {
            connections.remove(connection);
        }
    }

    /// Closes the listener and then the connections, as happens when a process dies.
    @Override
    public void close() {
        try {
            serverSocket.close();
            acceptor.join();
            for (var connection : connections) {
                connection.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
