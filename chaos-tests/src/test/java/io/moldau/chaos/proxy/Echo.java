package io.moldau.chaos.proxy;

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
final class Echo implements AutoCloseable {
    static final int GREETING = '!';

    private final ServerSocket listening;
    private final Set<Socket> guests = ConcurrentHashMap.newKeySet();
    private final AtomicLong heard = new AtomicLong();
    private final Thread acceptor = Thread.ofPlatform().daemon().unstarted(this::accept);

    private Echo(ServerSocket listening) {
        this.listening = listening;
    }

    static Echo on(int port) {
        try {
            var socket = new ServerSocket();
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            var echo = new Echo(socket);
            echo.acceptor.start();
            return echo;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Starts a server on a port that is free on all addresses.
    static Echo anywhere() {
        return on(FreePorts.next());
    }

    int port() {
        return listening.getLocalPort();
    }

    InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port());
    }

    long heardBytes() {
        return heard.get();
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                var guest = listening.accept();
                guests.add(guest);
                Thread.ofVirtual().start(() -> answer(guest));
            } catch (IOException closed) {
                guests.removeIf(Socket::isClosed);
            }
        }
    }

    private void answer(Socket guest) {
        try (guest) {
            var out = guest.getOutputStream();
            out.write(GREETING);
            var buffer = new byte[64 * 1024];
            var in = guest.getInputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                heard.addAndGet(count);
                out.write(buffer, 0, count);
            }
        } catch (IOException gone) {
            guests.remove(guest);
        }
    }

    /// Closes the listener and then the connections, as happens when a process dies.
    @Override
    public void close() {
        try {
            listening.close();
            acceptor.join();
            for (var guest : guests) {
                guest.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
    }
}
