package io.moldau.benchmarks.compare;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.apache.kafka.common.utils.Utils;

/// The clients of a heavy load, each on a virtual thread, and the work that they have completed.
/// Thread-safe.
final class Crowd implements AutoCloseable {
    /// Runs until closing the crowd interrupts it.
    interface Client {
        void run(int index) throws Exception;
    }

    private final Options options;
    private final TrustManager[] trusted;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final LongAdder operations = new LongAdder();
    private final AtomicInteger failedClients = new AtomicInteger();
    private volatile boolean running = true;

    Crowd(Options options) throws IOException, GeneralSecurityException {
        this.options = options;
        this.trusted = options.certificate.orElseThrow().trustManagers();
    }

    /// Starts `--crowd` clients for each index below `count`, and returns when the last has begun.
    ///
    /// @param spacingMs the time between the starts of successive indexes
    void start(int count, int spacingMs, Client client) throws InterruptedException {
        for (int index = 0; index < count; index++) {
            for (int copy = 0; copy < options.crowd; copy++) {
                startOne(index, client);
            }
            Thread.sleep(spacingMs);
        }
    }

    void startOne(int index, Client client) {
        threads.add(
                Thread.startVirtualThread(() -> {
                    try {
                        client.run(index);
                    } catch (Exception e) {
                        if (running && failedClients.getAndIncrement() == 0) {
                            System.err.println("  a client of the load failed: " + e);
                        }
                    }
                }));
    }

    /// Connects to a listener of the kind that the other workloads use.
    LoadConnection connect(String address) throws IOException, GeneralSecurityException {
        if (options.tls) {
            return connectWithTls(address);
        }
        var socket = open(address);
        return new LoadConnection(socket, () -> sockets.remove(socket));
    }

    /// Each connection has its own context, so that it resumes no session.
    LoadConnection connectWithTls(String address) throws IOException, GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(null, trusted, null);
        var socket = open(address);
        var encrypted =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(
                                        socket,
                                        Utils.getHost(address),
                                        socket.getPort(),
                                        /* autoClose= */ true);
        encrypted.setEnabledCipherSuites(new String[] {TlsCertificate.CIPHER_SUITE});
        return new LoadConnection(encrypted, () -> sockets.remove(socket));
    }

    private Socket open(String address) throws IOException {
        var socket = new Socket(Utils.getHost(address), Utils.getPort(address));
        sockets.add(socket);
        socket.setTcpNoDelay(true);
        return socket;
    }

    boolean isRunning() {
        return running;
    }

    void countOperation() {
        operations.increment();
    }

    long operations() {
        return operations.sum();
    }

    int failedClients() {
        return failedClients.get();
    }

    @Override
    public void close() throws IOException {
        running = false;
        threads.forEach(Thread::interrupt);
        try {
            for (var thread : threads) {
                thread.join();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        for (var socket : sockets) {
            socket.close();
        }
    }
}
