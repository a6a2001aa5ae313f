package io.moldau.chaos.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A listening socket that is open, closed or blocked. While it is blocked, connection attempts
/// time out as they do in a network partition.
///
/// The kernel completes TCP handshakes on its own while the accept backlog has space. To block the
/// listener, this class stops accepting and fills the backlog with its own filler connections.
final class ProxyListener {
    private static final Logger LOGGER = LoggerFactory.getLogger(ProxyListener.class);
    private static final int BACKLOG = 4;
    private static final int FILLERS_MAX = 4 * BACKLOG;
    private static final int FILLER_TIMEOUT_MS = 30;
    private static final long ACCEPT_BACKOFF_NANOS = 1_000_000;

    private final InetSocketAddress address;
    private final Consumer<Socket> connectionHandler;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition unblocked = lock.newCondition();
    private final Condition acceptorParked = lock.newCondition();
    private final List<Socket> fillers = new ArrayList<>();
    private final Set<SocketAddress> fillerAddresses = ConcurrentHashMap.newKeySet();
    private @Nullable Acceptor acceptor;

    /// True while the acceptor thread holds an accepted connection and waits for the listener to be
    /// unblocked.
    private boolean isAcceptorParked;

    private volatile boolean isBlocked;

    ProxyListener(InetSocketAddress address, Consumer<Socket> connectionHandler) {
        this.address = address;
        this.connectionHandler = connectionHandler;
    }

    void open() {
        lock.lock();
        try {
            listen();
            unblock();
        } finally {
            lock.unlock();
        }
    }

    /// Closes the socket, so that connection attempts are refused.
    void close() {
        Acceptor last;
        lock.lock();
        try {
            last = acceptor;
            acceptor = null;
            unblock();
        } finally {
            lock.unlock();
        }
        if (last != null) {
            last.close();
        }
    }

    /// The listening socket and the thread that accepts on it.
    private record Acceptor(ServerSocket socket, Thread thread) {
        /// Also joins the thread, because the kernel keeps listening while a thread is blocked in
        /// `accept`.
        void close() {
            try {
                socket.close();
                thread.join();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// Blocks the listener, so that connection attempts time out.
    void block() {
        lock.lock();
        try {
            listen();
            if (!isBlocked) {
                isBlocked = true;
                fillBacklog();
            }
        } finally {
            lock.unlock();
        }
    }

    private void unblock() {
        isBlocked = false;
        fillers.forEach(filler -> ProxyLink.closeQuietly(filler, false));
        fillers.clear();
        unblocked.signalAll();
    }

    private void listen() {
        if (acceptor != null) {
            return;
        }
        try {
            var socket = new ServerSocket();
            socket.bind(address, BACKLOG);
            var thread = Thread.ofPlatform().name("link-accept").daemon();
            acceptor = new Acceptor(socket, thread.start(() -> accept(socket)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on " + address, e);
        }
    }

    private void fillBacklog() {
        // On a busy machine, an attempt can time out although the backlog has space.
        boolean isConnected = false;
        for (int i = 0; i < FILLERS_MAX && !isConnected; i++) {
            isConnected = connectFiller();
        }
        // Wait until the acceptor thread holds one connection. If it accepted one later, that would
        // free a slot in the backlog.
        while (!isAcceptorParked) {
            acceptorParked.awaitUninterruptibly();
        }
        for (int i = 0; i < FILLERS_MAX; i++) {
            if (!connectFiller()) {
                return;
            }
        }
        throw new IllegalStateException(
                "failed to fill an accept backlog of size %s".formatted(BACKLOG));
    }

    /// Opens a filler connection. Returns false if the backlog is full.
    private boolean connectFiller() {
        var filler = new Socket();
        fillers.add(filler);
        try {
            filler.bind(new InetSocketAddress(address.getAddress(), 0));
            fillerAddresses.add(filler.getLocalSocketAddress());
            filler.connect(address, FILLER_TIMEOUT_MS);
            return true;
        } catch (SocketTimeoutException full) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void accept(ServerSocket socket) {
        while (!socket.isClosed()) {
            try {
                var connection = socket.accept();
                if (fillerAddresses.remove(connection.getRemoteSocketAddress())) {
                    awaitUnblocked(); // A filler connection, which is not forwarded.
                    ProxyLink.closeQuietly(connection, false);
                } else {
                    awaitUnblocked();
                    connectionHandler.accept(connection);
                }
            } catch (IOException e) {
                LOGGER.atDebug().setCause(e).log("failed to accept a connection");
                LockSupport.parkNanos(ACCEPT_BACKOFF_NANOS); // Closed, or out of file descriptors.
            }
        }
    }

    private void awaitUnblocked() {
        lock.lock();
        try {
            while (isBlocked) {
                isAcceptorParked = true;
                acceptorParked.signalAll();
                unblocked.awaitUninterruptibly();
            }
            isAcceptorParked = false;
        } finally {
            lock.unlock();
        }
    }
}
