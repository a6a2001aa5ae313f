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
final class Door {
    private static final Logger LOGGER = LoggerFactory.getLogger(Door.class);
    private static final int ROOM = 4;
    private static final int KNOCKS_MAX = 4 * ROOM;
    private static final int KNOCK_TIMEOUT_MS = 30;
    private static final long PAUSE_NANOS = 1_000_000;

    private final InetSocketAddress address;
    private final Consumer<Socket> visitors;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition unstuck = lock.newCondition();
    private final Condition held = lock.newCondition();
    private final List<Socket> knocks = new ArrayList<>();
    private final Set<SocketAddress> knockers = ConcurrentHashMap.newKeySet();
    private @Nullable Acceptor acceptor;

    /// True while the acceptor thread holds an accepted connection and waits for the listener to be
    /// unblocked.
    private boolean isHeld;

    private volatile boolean isStuck;

    Door(InetSocketAddress address, Consumer<Socket> visitors) {
        this.address = address;
        this.visitors = visitors;
    }

    void open() {
        lock.lock();
        try {
            listen();
            unstick();
        } finally {
            lock.unlock();
        }
    }

    /// Closes the socket, so that connection attempts are refused.
    void shut() {
        Acceptor last;
        lock.lock();
        try {
            last = acceptor;
            acceptor = null;
            unstick();
        } finally {
            lock.unlock();
        }
        if (last != null) {
            last.end();
        }
    }

    /// The listening socket and the thread that accepts on it.
    private record Acceptor(ServerSocket socket, Thread thread) {
        /// Also joins the thread, because the kernel keeps listening while a thread is blocked in
        /// `accept`.
        void end() {
            try {
                socket.close();
                thread.join();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException hurry) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// Blocks the listener, so that connection attempts time out.
    void stick() {
        lock.lock();
        try {
            listen();
            if (!isStuck) {
                isStuck = true;
                takeUpRoom();
            }
        } finally {
            lock.unlock();
        }
    }

    private void unstick() {
        isStuck = false;
        knocks.forEach(knock -> Link.closeQuietly(knock, false));
        knocks.clear();
        unstuck.signalAll();
    }

    private void listen() {
        if (acceptor != null) {
            return;
        }
        try {
            var socket = new ServerSocket();
            socket.bind(address, ROOM);
            var thread = Thread.ofPlatform().name("link-accept").daemon();
            acceptor = new Acceptor(socket, thread.start(() -> accept(socket)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on " + address, e);
        }
    }

    private void takeUpRoom() {
        knock();
        // Wait until the acceptor thread holds one connection. If it accepted one later, that would
        // free a slot in the backlog.
        while (!isHeld) {
            held.awaitUninterruptibly();
        }
        for (int i = 0; i < KNOCKS_MAX; i++) {
            if (!knock()) {
                return;
            }
        }
        throw new IllegalStateException("failed to fill an accept backlog of size %s".formatted(ROOM));
    }

    /// Opens a filler connection. Returns false if the backlog is full.
    private boolean knock() {
        var knock = new Socket();
        knocks.add(knock);
        try {
            knock.bind(new InetSocketAddress(address.getAddress(), 0));
            knockers.add(knock.getLocalSocketAddress());
            knock.connect(address, KNOCK_TIMEOUT_MS);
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
                var visitor = socket.accept();
                if (knockers.remove(visitor.getRemoteSocketAddress())) {
                    awaitUnstuck(); // A filler connection, which is not forwarded.
                    Link.closeQuietly(visitor, false);
                } else {
                    awaitUnstuck();
                    visitors.accept(visitor);
                }
            } catch (IOException refused) {
                LOGGER.atDebug().setCause(refused).log("failed to accept a connection");
                LockSupport.parkNanos(PAUSE_NANOS); // Closed, or out of file descriptors.
            }
        }
    }

    private void awaitUnstuck() {
        lock.lock();
        try {
            while (isStuck) {
                isHeld = true;
                held.signalAll();
                unstuck.awaitUninterruptibly();
            }
            isHeld = false;
        } finally {
            lock.unlock();
        }
    }
}
